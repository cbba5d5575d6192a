def pytest_terminal_summary(terminalreporter):
    terminalreporter.write_line("By default, pytest runs only the suites in pytest.ini, which need no build.")
    terminalreporter.write_line("./lab test runs the quick tests of the systems, and ./lab test --all runs every test.")
