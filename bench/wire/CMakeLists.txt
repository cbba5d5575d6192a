find_package(benchmark QUIET)
if(NOT benchmark_FOUND)
  message(STATUS
    "bench_wire is left out: Google Benchmark was not found (apt install libbenchmark-dev)")
  return()
endif()
lab_program(bench_wire SOURCES bench_wire.cpp LINKS wire_json benchmark::benchmark_main)
lab_try_benchmark(bench_wire --benchmark_min_time=0.01)
