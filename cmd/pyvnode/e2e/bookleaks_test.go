//go:build linux

package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"pyvnode/node/nodetest"
)

// TestBookLeaksNothing books gifts of a planted donor, by hand and from a bank's statement, and a payment
// to her, and looks for her in all that is said and written.
func TestBookLeaksNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := &vaultSite{t: t, work: t.TempDir(), bin: binary(t)}
	s.env = []string{"HOME=" + s.work, "TMPDIR=" + s.work, "GORACE=atexit_sleep_ms=0"}
	private := t.TempDir()
	key, paper := filepath.Join(private, "key"), filepath.Join(private, "Plantagenet.pdf")
	if err := os.WriteFile(paper, []byte("a receipt"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.run(false, 0, "", "init", "--public", "--strength", "1")
	running := nodeOf(s)
	node, err := launch(running)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = running.Process.Kill() }() // fails when it has stopped
	if _, err := node.ready(); err != nil {
		t.Fatal(err)
	}
	s.run(false, 0, "", "vault", "init", "--key-file", key)
	for _, args := range [][]string{
		{"create", "Relief"}, {"fund", "Relief", "General"}, {"account", "Relief", "Cash", "--class", "holding", "--asset", "USD/2", "--refuse"},
		{"account", "Relief", "Gifts", "--class", "income", "--asset", "USD/2"}, {"account", "Relief", "Aid", "--class", "spending", "--asset", "USD/2"},
	} {
		s.run(false, 0, "", append([]string{"book"}, args...)...)
	}
	const name = "Zephyrine Plantagenet\n"
	give := func(code int, amount string, more ...string) {
		s.run(false, code, name, append([]string{"book", "donate", "Relief", amount, "--donor", "-", "--key-file", key}, more...)...)
	}
	give(0, "1250.00", "--paper", paper)
	give(0, "20", "--dry-run")
	give(0, "20")
	give(2, "1,250")
	give(1, "20", "--ref", "1")
	s.run(false, 0, name, "book", "pay", "Relief", "12.50", "--recipient", "-", "--key-file", key)
	s.run(false, 1, name, "book", "pay", "Relief", "9000", "--recipient", "-", "--key-file", key)
	s.run(false, 2, "Zephyrine\x07Plantagenet", "book", "donate", "Relief", "5", "--donor", "-", "--key-file", key)
	const statement = "date,payee,description,amount\n2026-12-01,Zephyrine Plantagenet,PLANT-7731 5550199264,30.00\n2026-12-02,Plantagenet,Hidden Lane,-2.00\n"
	take := func(code int, text string, more ...string) {
		s.run(false, code, text, append([]string{"book", "import", "Relief", "-", "--account", "Cash", "--key-file", key}, more...)...)
	}
	take(4, statement, "--dry-run")
	take(4, statement)
	rules := filepath.Join(t.TempDir(), "rules.csv")
	nodetest.Must(t, os.WriteFile(rules, []byte("says,way,what\n*,in,gift\n*,out,payment\n"), 0o600))
	s.run(false, 0, "", "book", "rules", "Relief", "--read", rules, "--key-file", key)
	take(0, statement)
	take(9, statement+"2026-12-03,Plantagenet,Zephyrine,Plantagenet\n")
	take(4, statement+"2026-12-03,Plantagenet,Zephyrine,-90000.00\n")
	s.run(false, 3, "Zephyrine@planted\n", "book", "donor", "Relief", "-", "--key-file", key)
	if shown := s.run(true, 0, name, "book", "donor", "Relief", "-", "--key-file", key); len(leaks([]byte(shown))) < 2 {
		t.Errorf("the donor's statement does not name her: %s", shown)
	}
	if shown := s.run(true, 0, name, "vault", "search", "--query-file", "-", "--key-file", key); len(leaks([]byte(shown))) < 2 {
		t.Fatalf("what is shown is not found, so nothing would be: %s", shown)
	}
	for _, args := range [][]string{
		{"book", "balance", "Relief"}, {"book", "statement", "Relief", "Cash"}, {"book", "check", "Relief"}, {"book", "report", "Relief", "receipts"},
		{"book", "trace", "Relief", "1"}, {"book", "export", "Relief"}, {"journal"},
	} {
		s.run(false, 0, "", args...)
	}
	s.run(false, 0, "", "export", "--output", filepath.Join(s.work, "readable"))
	s.run(false, 0, "", "export", "--raw", "--output", filepath.Join(s.work, "raw"))
	if err := node.stop(); err != nil {
		t.Error(err)
	}
	s.look(planted...)
}
