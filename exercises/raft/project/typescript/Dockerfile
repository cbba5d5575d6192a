FROM node:26-slim
RUN install -d -o 1000 /data
WORKDIR /app
COPY --chown=1000 . .
USER 1000
ENTRYPOINT ["node", "node.ts"]
