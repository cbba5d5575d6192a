lab_harness(two-answers SOLUTION exercises/two-answers/solution)
