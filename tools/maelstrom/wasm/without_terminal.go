// The script toolexec adds this file to logrus before 1.9.4, which lacks this function on wasip1.
package logrus

func isTerminal(int) bool { return false }
