lab_program(bench_net SOURCES bench_net.cpp hello_server.cpp load.cpp LINKS net)
lab_try_benchmark(bench_net --connections 4 --requests 200 --rounds 1)
