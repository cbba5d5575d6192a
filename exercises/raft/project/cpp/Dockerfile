FROM gcc:16-trixie AS build
# Debian's CMake is too old, so this takes the current one from PyPI.
RUN apt-get update && apt-get install --yes --no-install-recommends ninja-build libboost-dev python3-venv \
 && python3 -m venv /cmake && /cmake/bin/pip install 'cmake>=4.4'
WORKDIR /app
COPY . .
# The program includes its C++ library, because the image below has an older one.
RUN /cmake/bin/cmake -B build -G Ninja -DCMAKE_EXE_LINKER_FLAGS='-static-libstdc++ -static-libgcc' \
 && /cmake/bin/cmake --build build

FROM debian:trixie-slim
RUN install -d -o 1000 /data
COPY --from=build /app/build/node /app/node
USER 1000
ENTRYPOINT ["/app/node"]
