self-hosted-runner:
  labels: [ubuntu-26.04] # a runner of GitHub's that actionlint 1.7 does not know yet
