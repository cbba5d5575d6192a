FROM debian:bookworm-slim AS build
RUN apt-get update && apt-get install --yes --no-install-recommends g++ cmake ninja-build libboost1.81-dev
WORKDIR /app
COPY . .
RUN cmake -B build -G Ninja && cmake --build build

FROM debian:bookworm-slim
RUN install -d -o 1000 /data
COPY --from=build /app/build/node /app/node
USER 1000
ENTRYPOINT ["/app/node"]
