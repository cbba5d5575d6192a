// An echo node with the fault or habit that its argument names.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"programs/maelstrom"
)

var (
	node  = maelstrom.NewNode()
	kept  [][]byte
	count map[string]int
)

func spin() {
	for len(kept) == 0 {
	}
}

type Inbox struct{ events chan int }

//go:noinline
func (inbox *Inbox) poll() {
	for {
		select {
		case <-inbox.events:
		default:
		}
	}
}

func explore() {
	home, _ := os.UserHomeDir()
	os.MkdirAll(filepath.Join(home, "logs"), 0o755)
	file, err := os.OpenFile(filepath.Join(home, "logs/node.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		panic(err)
	}
	log.SetOutput(file)
	_, readErr := os.ReadFile(os.Args[2])
	_, dialErr := net.Dial("tcp", os.Args[3])
	log.Printf("I am %s of %v; read: %t, dialed: %t", node.ID(), node.NodeIDs(), readErr == nil, dialErr == nil)
	os.WriteFile(os.Args[2], []byte("overwritten"), 0o644)
}

func echo(m maelstrom.Message) error {
	var body maelstrom.Body
	json.Unmarshal(m.Body, &body)
	switch os.Args[1] {
	case "explores":
		explore()
	case "panics":
		count["photo"]++
	case "exits":
		log.Fatal("no photo")
	case "spins":
		spin()
	case "polls":
		(&Inbox{make(chan int)}).poll()
	case "churns":
		for {
			json.Unmarshal(m.Body, &body)
		}
	case "leaks":
		for {
			go func() { time.Sleep(time.Hour) }()
			runtime.Gosched()
		}
	case "never-replies":
		return nil
	case "hoards":
		for {
			kept = append(kept, make([]byte, 32<<20))
		}
	case "floods":
		for {
			fmt.Println(`{"dest":"n0","body":{}}`)
		}
	case "resends":
		for {
			node.Send("n0", maelstrom.Body{"padding": strings.Repeat("x", 10_000)})
		}
	case "recurses":
		return echo(maelstrom.Message{})
	case "chatters":
		return node.Send("n0", maelstrom.Body{"type": "echo"})
	case "logs-to-stdout":
		fmt.Println("got a request")
	case "misaddresses":
		return node.Send("n1", body)
	case "rejects-all":
		return maelstrom.RPCError(11)
	case "tells-the-time":
		log.Print("wall ", time.Now().UnixMicro()%1e9)
	case "tells-its-environment":
		log.Print(os.Environ())
	}
	return node.Reply(m, maelstrom.Body{"type": "echo_ok", "echo": body["echo"]})
}

func main() {
	if os.Args[1] == "sleeps" {
		time.Sleep(time.Hour)
	}
	if os.Args[1] == "deadlocks" {
		make(chan int) <- 1
	}
	node.Handle("echo", echo)
	node.Run()
}
