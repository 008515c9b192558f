// Command smtpsink runs the SMTP server of package mailtest, for browser tests and benchmarks. It
// prints one line of JSON with its port, certificate and login, and then one for each message. It
// ends when its standard input is closed.
//
//	smtpsink DIR
package main

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"sync"

	"pyvnode/node/services/mail/mailtest"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: smtpsink DIR")
	}
	var mu sync.Mutex
	emit := func(v any) error {
		mu.Lock()
		defer mu.Unlock()
		return json.NewEncoder(os.Stdout).Encode(v)
	}
	s, err := mailtest.Start(os.Args[1], mailtest.Options{Discard: true, Received: func(m mailtest.Message) error { return emit(m) }})
	if err == nil {
		err = emit(map[string]any{"port": s.Port, "ca": s.CAFile, "user": mailtest.User, "password": mailtest.Password})
	}
	if err != nil {
		log.Fatal(err)
	}
	_, _ = io.Copy(io.Discard, os.Stdin) // any end of the input will do
	s.Close()
}
