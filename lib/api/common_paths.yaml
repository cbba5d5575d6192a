  # Paths that every system has.
  /metrics:
    get:
      operationId: metrics
      summary: Prometheus metrics
      responses:
        "200":
          description: Counters, gauges and histograms in Prometheus's text format.
          content: {text/plain; version=0.0.4: {schema: {type: string}}}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /openapi.yaml:
    get:
      operationId: openapi
      summary: This document
      responses:
        "200":
          description: An OpenAPI 3.1 document.
          content: {application/yaml: {schema: {type: object, required: [openapi, paths]}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /:
    get:
      operationId: page
      summary: The system's web page
      responses:
        "200":
          description: A dashboard, or the chat's client.
          content: {text/html: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /page/{file}:
    parameters:
      - name: file
        in: path
        required: true
        schema:
          enum: [bar.js, chart.js, cluster.css, cluster.js, dashboard.js, events.js, frame.css, frame.js, headline.js,
            inter.woff2, layout.js, links.js, links.json, node.js, part.js, parts.css, photo.js, picture.js, plot.js,
            ports.json, replicas.js, table.js, timeline.js]
    get:
      operationId: page_part
      summary: Files shared by the pages of all systems
      responses:
        "200":
          description: A script, a stylesheet, a font, the ports of --dashboard-ports, or the servers that ./lab up is running.
          content:
            text/javascript: {schema: {type: string}}
            text/css: {schema: {type: string}}
            font/woff2: {schema: {}}
            application/json: {schema: {type: array, items: {type: [integer, object]}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: There is no such file.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "405": {$ref: "#/components/responses/OtherMethod"}
