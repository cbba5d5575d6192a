lab_harness(presence SOLUTION exercises/presence/solution)
