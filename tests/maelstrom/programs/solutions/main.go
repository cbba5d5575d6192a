// Solves the workload that its first argument names, mostly on the services. A second argument adds a habit or a bug.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"os/signal"
	"time"

	"programs/maelstrom"
)

type body = maelstrom.Body

type request struct {
	Type                string
	Echo, Msg, Element  any
	Key                 any
	Delta               int
	Offsets             map[string]int
	Keys                []string
	Txn                 [][]any
	Value, From, To, TS any
}

// All of a workload's state, under one key.
type state struct {
	Version, Sum int
	Lists        map[string][]any
	Commits      map[string]int
	Registers    body
}

var (
	node    = maelstrom.NewNode()
	variant = os.Args[len(os.Args)-1]
	started = time.Now()
)

func call(service string, b body, result any) error {
	ctx, cancel := context.WithTimeout(context.Background(), 4*time.Second)
	defer cancel()
	reply, err := node.SyncRPC(ctx, service, b)
	json.Unmarshal(reply.Body, result)
	return err
}

// A cas follows even a read, because it fails if the read was stale.
func transact(service string, r request) (body, error) {
	for {
		var old struct{ Value json.RawMessage }
		call(service, body{"type": "read", "key": "state"}, &old)
		s := state{Lists: map[string][]any{}, Commits: map[string]int{}, Registers: body{}}
		json.Unmarshal(old.Value, &s)
		reply := apply(&s, r)
		if variant == "trusts-reads" && r.Type == "read" {
			return reply, nil
		}
		s.Version++
		err := call(service, body{"type": "cas", "key": "state", "from": old.Value, "to": s, "create_if_not_exists": true}, nil)
		if err != maelstrom.RPCError(22) {
			return reply, err
		}
		time.Sleep(time.Duration(rand.Intn(10)) * time.Millisecond)
	}
}

func apply(s *state, r request) body {
	found, steps := body{}, [][]any{}
	switch r.Type {
	case "add":
		s.Sum += r.Delta
		if r.Element != nil {
			s.Lists["set"] = append(s.Lists["set"], r.Element)
		}
	case "read":
		if os.Args[1] == "g-set" {
			return body{"value": s.Lists["set"]}
		}
		return body{"value": s.Sum}
	case "send":
		key := r.Key.(string)
		s.Lists[key] = append(s.Lists[key], []any{len(s.Lists[key]), r.Msg})
		return body{"offset": len(s.Lists[key]) - 1}
	case "poll":
		for key, offset := range r.Offsets {
			if variant != "polls-late" || time.Since(started) > 15*time.Second {
				found[key] = s.Lists[key][offset:]
			}
		}
		return body{"msgs": found}
	case "commit_offsets":
		for key, offset := range r.Offsets {
			if variant == "keeps-the-latest" {
				s.Commits[key] = offset
			} else if variant != "drops-commits" || node.ID() == "n0" {
				s.Commits[key] = max(s.Commits[key], offset)
			}
		}
	case "list_committed_offsets":
		return body{"offsets": s.Commits}
	case "txn":
		for _, step := range r.Txn {
			key, value := fmt.Sprint(step[1]), step[2]
			switch {
			case step[0] == "w":
				s.Registers[key] = value
			case step[0] == "append":
				s.Lists[key] = append(s.Lists[key], value)
			case os.Args[1] == "txn-list-append":
				value = s.Lists[key]
			default:
				value = s.Registers[key]
			}
			steps = append(steps, []any{step[0], step[1], value})
		}
		return body{"txn": steps}
	}
	return body{}
}

func handle(m maelstrom.Message) (err error) {
	var r, result request
	json.Unmarshal(m.Body, &r)
	var reply body
	switch os.Args[1] {
	case "echo":
		reply = body{"echo": r.Echo}
	case "unique-ids":
		err = call("lin-tso", body{"type": "ts"}, &result)
		reply = body{"id": result.TS}
	case "lin-kv": // the first node serves all, and replies to the client directly
		if first := node.NodeIDs()[0]; node.ID() != first {
			return json.NewEncoder(os.Stdout).Encode(maelstrom.Message{Src: m.Src, Dest: first, Body: m.Body})
		}
		service := map[bool]string{false: "lin-kv", true: "lww-kv"}[variant == "on-lww-kv"]
		err = call(service, body{"type": r.Type, "key": r.Key, "value": r.Value, "from": r.From, "to": r.To}, &result)
		reply = body{"value": result.Value}
	case "g-counter", "pn-counter":
		reply, err = transact("seq-kv", r)
	default:
		reply, err = transact("lin-kv", r)
	}
	if err != nil {
		return err
	}
	reply["type"] = r.Type + "_ok"
	return node.Reply(m, reply)
}

func main() {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	if os.Args[1] == "g-counter" { // this would erase an add that came before the last node is ready
		node.Handle("init", func(maelstrom.Message) error {
			time.Sleep(time.Duration(node.ID()[1]-'0') * 300 * time.Millisecond)
			return call("seq-kv", body{"type": "write", "key": "state", "value": body{}}, nil)
		})
	}
	for _, kind := range []string{"echo", "generate", "add", "read", "write", "cas", "send", "poll", "commit_offsets",
		"list_committed_offsets", "txn"} {
		node.Handle(kind, handle)
	}
	node.Run()
}
