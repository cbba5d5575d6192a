// Like many published programs, this keeps an older version of Go and of logrus.
module stuck

go 1.21

require (
	github.com/jepsen-io/maelstrom/demo/go v0.0.0-20231031014016-1815896cad51
	github.com/sirupsen/logrus v1.9.3
)

require golang.org/x/sys v0.0.0-20220715151400-c0bba94af5f8 // indirect
