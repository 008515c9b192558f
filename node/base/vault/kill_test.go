package vault

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
)

// childOf is the environment variable by which this test program works on a data directory until it
// is killed.
const childOf = "PYVNODE_VAULT_TEST_CHILD"

// writeUntilKilled says before each write what it will do, and after it that it is done.
func writeUntilKilled(data string) {
	fail := func(err error) {
		if err != nil {
			fmt.Println("failed", err)
			os.Exit(1)
		}
	}
	ctx := context.Background()
	phrases := []string{first, second}
	key, err := Passphrase(phrases[0])
	fail(err)
	v, err := Open(ctx, data, network, key)
	if errors.Is(err, ErrWrongKey) {
		phrases[0], phrases[1] = phrases[1], phrases[0]
		key, err = Passphrase(phrases[0])
		fail(err)
		v, err = Open(ctx, data, network, key)
	}
	fail(err)
	for n := 1; ; n++ {
		switch {
		case n%7 == 0:
			phrases[0], phrases[1] = phrases[1], phrases[0]
			fmt.Println("rotating", phrases[0])
			key, err := Passphrase(phrases[0])
			fail(err)
			_, err = v.Rotate(ctx, key)
			fail(err)
			fmt.Println("rotated", phrases[0])
		case n%5 == 0:
			id := v.order[rand.IntN(len(v.order))].id
			fmt.Println("forgetting", id)
			_, err := v.Forget(ctx, id)
			fail(err)
			fmt.Println("forgot", id)
		default:
			e := NewEntry("", Person{Name: "Somebody"})
			fmt.Println("putting", e.ID)
			_, err := v.Put(ctx, e)
			fail(err)
			fmt.Println("put", e.ID)
		}
	}
}

// TestKilled kills a process that writes, again and again: what it said it did is done, and what it had
// begun is done or not.
func TestKilled(t *testing.T) {
	t.Parallel()
	_, data, _ := made(t)
	there := map[string]bool{}
	for round := range 12 {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), childOf+"="+data)
		out, err := cmd.StdoutPipe()
		must(t, err)
		must(t, cmd.Start())
		lines := make(chan string, 10_000)
		go func() {
			for in := bufio.NewScanner(out); in.Scan(); {
				lines <- in.Text()
			}
			close(lines)
		}()
		first := <-lines
		time.Sleep(time.Duration(rand.IntN(150)) * time.Millisecond) // the moment is what is tried out
		must(t, cmd.Process.Kill())
		said := []string{first}
		for line := range lines {
			said = append(said, line)
		}
		_ = cmd.Wait() // it was killed
		begun := ""
		for _, line := range said {
			what, of, _ := strings.Cut(line, " ")
			switch begun = ""; what {
			case "failed":
				t.Fatalf("round %d: %s", round, line)
			case "put":
				there[of] = true
			case "forgot":
				delete(there, of)
			case "putting", "forgetting", "rotating":
				begun = of
			}
		}
		check(t, data, there, begun)
	}
	if len(there) == 0 {
		t.Error("nothing was ever written: the test tests nothing")
	}
}

// check opens the vault, which holds what is there, but for what was begun; that is noted.
func check(t *testing.T, data string, there map[string]bool, begun string) {
	t.Helper()
	v, err := Open(t.Context(), data, network, passphrase(t, first))
	if errors.Is(err, ErrWrongKey) {
		v, err = Open(t.Context(), data, network, passphrase(t, second))
	}
	must(t, err)
	defer func() { must(t, v.Close()) }()
	n := 0
	for e, err := range v.All() {
		must(t, err)
		id := e.ID.String()
		if id == begun {
			there[id] = true
		}
		if !there[id] {
			t.Errorf("%s is there", id)
		}
		n++
	}
	if id, err := uuid.Parse(begun); err == nil {
		if _, err := v.Get(id); errors.Is(err, ErrNoEntry) {
			delete(there, begun)
		}
	}
	if n != len(there) {
		t.Errorf("there are %d entries, want %d", n, len(there))
	}
}
