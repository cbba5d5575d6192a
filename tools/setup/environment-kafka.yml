# Added to environment.yml for ./lab recipe outbox and consumer.
channels:
  - conda-forge
  - nodefaults
dependencies:
  - openjdk=25
