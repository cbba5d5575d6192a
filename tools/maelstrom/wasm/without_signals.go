// The script toolexec adds this file to the standard library. On wasip1, the goroutine that signal.Notify starts
// spins while it waits, so the program would never read its input. The simulator sends no signals anyway.
package signal

func init() { watchSignalLoop = func() {} }
