# One system of the course as an image. The Compose file of each system says which, and which of its
# programs:
#
#   docker build --build-arg PROGRAMS="broker producer worker" --tag lab-queue .
#
# With LAB_LANGUAGE (python or typescript) and SYSTEM (a folder of examples/), it also has that language's core.
#
# No more than the classic builder of Docker 20.10 is needed.
ARG DEBIAN=bookworm

# Debian's part of the list that ./lab installs from. ./lab itself works in this stage where it has no Linux: it mounts
# the checkout at /course, and volumes for what is made there, which take over the rights of the folders below. It
# installs the compiler and the interpreters into one of those. MORE names further sets of tools/setup/packages.txt.
FROM debian:${DEBIAN}-slim AS lab
COPY tools/setup/image.sh tools/setup/say.sh tools/setup/path.sh tools/setup/packages.* tools/setup/conda.* /setup/tools/setup/
RUN bash /setup/tools/setup/image.sh installer build container
# The set `web` is large, so it has its own layer, which a change of MORE leaves alone.
ARG WEB
RUN bash /setup/tools/setup/image.sh ${WEB}
ARG MORE
RUN bash /setup/tools/setup/image.sh ${MORE}
RUN useradd --uid 1000 lab \
 && install -d -m 0777 /home/lab /course /course/.lab /course/build /course/node_modules \
 && printf '[safe]\n\tdirectory = /course\n' >/etc/gitconfig
# Whoever runs it need not be known in there by name.
ENV HOME=/home/lab
WORKDIR /course
USER lab

# The installer for conda-forge trusts what the host trusts: ./lab writes that to .lab/certificates.pem, which the
# brackets make optional.
FROM lab AS installer
USER root
COPY tools/setup/tools.sh tools/setup/install_conda.py tools/setup/requirements-installer.txt .la[b]/certificates.pem /setup/tools/setup/
RUN find /setup -name certificates.pem -exec awk 1 {} + >>/etc/ssl/certs/ca-certificates.crt

# This also rejects an unknown language before anything is compiled.
FROM installer AS language
ARG LAB_LANGUAGE
RUN install -d /opt/language/conda \
 && case "${LAB_LANGUAGE}" in \
      '') ;; \
      python) bash /setup/tools/setup/image.sh --conda /opt/language exercise ;; \
      typescript) bash /setup/tools/setup/image.sh --conda /opt/language typescript ;; \
      *) echo "LAB_LANGUAGE is '${LAB_LANGUAGE}'. Set it to python or typescript, or unset it for C++." >&2; exit 2 ;; \
    esac

# Without the scripts, so that editing a core in Python or TypeScript recompiles nothing.
FROM lab AS sources
USER root
COPY . /src
RUN find /src/examples '(' -name '*.py' -o -name '*.ts' ')' -delete && rm -rf /src/.lab

FROM installer AS build
# The classic builder comes by here for an editor's container, too: without LIBRARIES, nothing is fetched or compiled.
ARG LIBRARIES="core wire wire_json disk flags net api page child"
RUN [ -z "${LIBRARIES}" ] || bash /setup/tools/setup/image.sh --conda /opt/build build
ENV PATH=/opt/build/conda/toolchain/bin:$PATH CMAKE_PREFIX_PATH=/opt/build/conda/toolchain
WORKDIR /src
COPY --from=sources /src .
# Every system needs these, so the second image takes them from the cache.
SHELL ["/bin/bash", "-c"]
RUN . tools/setup/build.sh && limit_build_jobs \
 && { [ -z "${LIBRARIES}" ] || { cmake --preset programs && cmake --build build/programs --target ${LIBRARIES}; }; }
ARG PROGRAMS
RUN . tools/setup/build.sh && limit_build_jobs && install -d /programs /libraries \
 && { [ -z "${PROGRAMS}" ] || cmake --build build/programs --target ${PROGRAMS}; } \
 && for program in ${PROGRAMS}; do \
      find build/programs/examples -type f -path "*/${program}" -exec install -s -t /programs {} +; \
    done \
 && find /programs -type f -exec ldd {} + | awk '$3 ~ "^/opt/" { print $3 }' | sort -u | xargs -r install -s -t /libraries

FROM debian:${DEBIAN}-slim
# curl asks for the health.
RUN apt-get update && apt-get install --yes --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
# The folder of the data belongs to who runs the programs; a volume that is mounted there takes that over.
RUN useradd --system --uid 1000 lab && install -d -o lab /data
COPY --from=build /libraries/ /opt/build/conda/toolchain/lib/
COPY --from=language /opt/language/conda/ /opt/language/conda/
ENV PATH=$PATH:/opt/language/conda/python/bin
ARG LAB_LANGUAGE
ARG SYSTEM
ENV LAB_LANGUAGE=${LAB_LANGUAGE} SYSTEM=${SYSTEM}
COPY deploy/with-core deploy/in-language /usr/local/bin/
COPY --chown=lab examples/${SYSTEM} /course/examples/${SYSTEM}
COPY --from=build /programs/ /usr/local/bin/
USER lab
