// A node for unique-ids that gets stuck in the way that its argument names. Like many published solutions, it uses
// Maelstrom's own package, an old logrus and os/signal.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"github.com/sirupsen/logrus"
)

type server struct {
	node  *maelstrom.Node
	mu    sync.Mutex
	count int
	audit chan int
}

func (s *server) next() int {
	s.mu.Lock()
	s.count++
	if s.count == 3 {
		switch os.Args[1] {
		case "keeps-the-lock":
			return s.count
		case "fills-a-channel":
			s.audit <- s.count - 1
			s.audit <- s.count
		case "awaits-a-reply":
			s.node.SyncRPC(context.Background(), s.node.ID(), map[string]any{"type": "ignore"})
		}
	}
	defer s.mu.Unlock()
	return s.count
}

func main() {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	s := &server{node: maelstrom.NewNode(), audit: make(chan int, 1)}
	s.node.Handle("ignore", func(maelstrom.Message) error { return nil })
	s.node.Handle("generate", func(m maelstrom.Message) error {
		id := fmt.Sprint(s.node.ID(), "-", s.next())
		logrus.Info("generated ", id)
		return s.node.Reply(m, map[string]any{"type": "generate_ok", "id": id})
	})
	logrus.Fatal(s.node.Run())
}
