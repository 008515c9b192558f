package e2e

import (
	"os"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// writeCards writes what voters have and type, from the environment: card.txt and other.txt (two cards'
// texts), code.txt (a code alone), wrong.txt (a code with a wrong character), stranger.txt (a card
// that nobody registered), typed.txt and no.txt (what a voter types).
func writeCards(ts *testscript.TestScript, _ bool, _ []string) {
	write := func(name, text string) { ts.Check(os.WriteFile(ts.MkAbs(name), []byte(text), 0o600)) }
	network, err := ledger.ParseHash(ts.Getenv("NETWORK"))
	ts.Check(err)
	ballot, err := record.ParseContentID(ts.Getenv("BALLOT"))
	ts.Check(err)
	card := func(name string, code election.Code) {
		c := election.Card{Code: code, Network: network, Ballot: ballot, Nodes: []string{ts.Getenv("b_ADDR")}}
		write(name, c.Print()+"\n")
	}
	for name, of := range map[string]string{"card.txt": "CODE", "other.txt": "OTHER"} {
		code, err := election.ParseCode(ts.Getenv(of))
		ts.Check(err)
		card(name, code)
	}
	card("stranger.txt", election.NewCode())
	code := ts.Getenv("CODE")
	write("code.txt", strings.ToLower(strings.ReplaceAll(code, "-", " ")))
	write("wrong.txt", code[:6]+"U"+code[7:])
	write("typed.txt", ts.Getenv("OTHER")+"\ny\nnobody\n2\n\ny\n")
	write("no.txt", "1\n\nn\n")
}
