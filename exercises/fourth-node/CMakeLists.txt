lab_harness(fourth-node SOLUTION examples/02-store/core)
