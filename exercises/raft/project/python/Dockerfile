FROM debian:bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends python3 && rm -rf /var/lib/apt/lists/*
RUN install -d -o 1000 /data
WORKDIR /app
COPY --chown=1000 . .
USER 1000
ENTRYPOINT ["python3", "node.py"]
