lab_harness(two-clocks SOLUTION exercises/two-clocks/solution)
