# The whole course with nothing to compile. The script `image` builds this, with an unpacked package in course/.
FROM debian:bookworm-slim AS system
COPY course/tools/setup /setup/tools/setup
RUN apt-get update && apt-get install --yes --no-install-recommends curl nano patch \
 && bash /setup/tools/setup/image.sh container proxy prometheus

# Debian's Python and Node are too old. The installer trusts what the host trusts.
FROM system AS interpreters
COPY certificates.pem /setup/
RUN bash /setup/tools/setup/image.sh installer && cat /setup/certificates.pem >>/etc/ssl/certs/ca-certificates.crt \
 && bash /setup/tools/setup/image.sh --conda /opt/lab exercise typescript

FROM system
RUN useradd --uid 1000 --create-home lab && install -d -o lab -g lab /course
COPY --from=interpreters /opt/lab/conda /opt/lab/conda
ENV PATH=/opt/lab/conda/python/bin:/opt/lab/conda/node/bin:$PATH
COPY --chown=lab:lab course /course
# One volume keeps the answers, the systems' data and the home folder, where the book exports a reader's project.
RUN install -d -o lab -g lab /course/my && mv /home/lab /course/my/.home && ln -s /course/my/.home /home/lab
USER lab
WORKDIR /course
RUN mkdir -p my/.data .lab && ln -s ../my/.data .lab/data
VOLUME /course/my
ENV LANG=C.UTF-8
CMD ["tools/package/start"]
