//go:build unix

package simulation

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"pyvnode/node/frontend/reach/acmetest"
)

// followable reports whether confirmed notes exist, and parties that keep them through a restore.
func (w *world) followable() bool {
	return len(w.confirmed) > 0 && !w.upgrades && len(w.partners) > 0 && len(w.online()) == len(w.parties())
}

// checkFollower takes one cursor from node to node, a record at a time.
func (w *world) checkFollower() {
	newest := w.confirmed[len(w.confirmed)-1].String()
	for _, m := range w.online() {
		out := m.run("list", "--kind", "note", "--cursor", w.cursor, "--limit", "1")
		for _, event := range decodeLines[struct{ Cursor string }](out) {
			w.cursor = event.Cursor
		}
		w.followed += string(out)
		m.run("receipt", newest)
	}
	for _, id := range w.confirmed {
		require(strings.Contains(w.followed, id.String()), "the follower lacks the note %v", id)
	}
}

// runApplication has a program write and follow a number of records, while nodes are killed and a party
// is added.
func (w *world) runApplication(args []string) {
	w.growTo(2)
	if len(w.partners) == maxPartners {
		w.removeParty(nil)
	}
	w.closeBallot(nil)
	ctx, cancel := context.WithTimeout(w.ctx, 2**patience)
	defer cancel()
	app := w.startApplication(ctx)
	for _, m := range w.parties() {
		app.admit(m)
	}

	quarter := must(strconv.Atoi(args[0])) / 4
	crash := func(m *machine) {
		app.writeDuring(quarter, time.Second, func() {
			m.kill()
			m.startNode()
		})
		w.settle()
	}
	crash(w.office)
	newcomer := w.invite("Partner")
	app.writeDuring(quarter, 6*time.Second, func() { w.switchTo(append(w.parties(), newcomer), "--add", newcomer.party) })
	app.admit(newcomer)
	crash(w.partners[0])
	crash(newcomer)

	check(app.orders.Close())
	fmt.Print("figure: ", app.readLine())
	check(app.process.Wait())
	w.office.run("user", "delete", app.name)
	w.backUp(nil) // the model has no such user
}

// application is the running program of testdata/application.
type application struct {
	*machine
	name    string // of its accounts, and the kind of its records
	tokens  map[string]string
	orders  io.WriteCloser
	answers *bufio.Reader
}

func (w *world) startApplication(ctx context.Context) *application {
	app := &application{machine: w.newMachine("application"), tokens: map[string]string{}}
	app.name = app.party
	buildOutside(ctx, "testdata/application", app.data)
	log := must(os.Create(app.data + ".log"))
	defer log.Close()

	cmd := exec.CommandContext(ctx, app.path("application"), w.office.status().Network, app.name)
	cmd.Stderr = log
	app.orders = must(cmd.StdinPipe())
	app.answers = bufio.NewReader(must(cmd.StdoutPipe()))
	check(cmd.Start())
	app.process = cmd
	return app
}

// buildOutside builds a program in a new module, with only the modules that are already downloaded.
func buildOutside(ctx context.Context, source, dir string) {
	checkout := must(filepath.Abs("../../.."))
	check(os.CopyFS(dir, os.DirFS(source)))
	check(os.WriteFile(filepath.Join(dir, "go.sum"), must(os.ReadFile(filepath.Join(checkout, "go.sum"))), 0o600))
	for _, args := range [][]string{
		{"mod", "init", "application"},
		{"mod", "edit", "-require", "pyvnode@v0.0.0", "-replace", "pyvnode=" + checkout},
		{"build", "-mod=mod", "-buildvcs=false"},
	} {
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "GOPROXY=off")
		out, err := cmd.CombinedOutput()
		require(err == nil, "%v: %v\n%s", cmd, err, out)
	}
}

// admit turns a node's console on, and gives the application an account there.
func (app *application) admit(m *machine) {
	m.stop()
	m.console = fmt.Sprint("127.0.0.1:", must(acmetest.FreePort()))
	m.w.start(m)
	added := m.run("user", "add", app.name, "--program", "--role", "records")
	app.tokens["http://"+m.console] = decode[struct{ Token string }](added).Token
}

// writeDuring calls disturb while the application writes, and waits until its records are confirmed.
func (app *application) writeDuring(records int, over time.Duration, disturb func()) {
	check(json.NewEncoder(app.orders).Encode(map[string]any{"Tokens": app.tokens, "Records": records, "Over": over}))
	app.readLine()
	disturb()
	app.readLine()
}

func (app *application) readLine() string {
	line, err := app.answers.ReadString('\n')
	require(err == nil, "the application has failed: %s", app.logTail())
	return line
}
