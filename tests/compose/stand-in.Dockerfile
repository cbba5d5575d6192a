# Stands in for an official image where no registry can be reached: the same Debian, with conda-forge's PACKAGES in
# /usr/local. It tests a Dockerfile's own steps, but cannot show that the official image exists or behaves the same.
FROM debian:trixie-slim
COPY .la[b]/certificates.pem tools/setup/install_conda.py tools/setup/requirements-installer.txt /setup/
RUN install -d /usr/local/share/ca-certificates \
 && find /setup -name certificates.pem -exec cp {} /usr/local/share/ca-certificates/host.crt ';' \
 && apt-get update && apt-get install --yes --no-install-recommends ca-certificates python3-venv \
 && python3 -m venv /setup/venv && /setup/venv/bin/pip install -r /setup/requirements-installer.txt
ARG PACKAGES
# The official images do not have Debian's Python, and conda-forge's compiler does not look in /usr/include.
RUN /setup/venv/bin/python /setup/install_conda.py /usr/local /setup/cache ${PACKAGES} \
 && apt-get purge --yes --auto-remove python3-venv && rm -rf /setup \
 && ln -s /usr/include/boost /usr/local/include/boost
