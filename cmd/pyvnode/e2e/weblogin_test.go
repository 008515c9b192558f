//go:build linux

package e2e

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"
	"golang.org/x/sys/unix"
)

// person types at a terminal what a program asks for.
type person struct {
	t      *testing.T
	screen *os.File
	seen   string // and not answered yet
}

// atTerminal starts a command with a terminal in place of standard input and standard error.
func atTerminal(t *testing.T, cmd *exec.Cmd) *person {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip("there are no terminals here: ", err)
	}
	t.Cleanup(func() { _ = screen.Close() })
	if err := unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	tty, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tty.Close() }()
	cmd.Stdin, cmd.Stderr = tty, tty
	if cmd.Stdout == nil {
		cmd.Stdout = tty
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return &person{t: t, screen: screen}
}

// reads waits until the screen shows a text, and returns what came before it.
func (p *person) reads(text string) string {
	p.t.Helper()
	for block := make([]byte, 4096); !strings.Contains(p.seen, text); {
		n, err := p.screen.Read(block)
		if err != nil {
			p.t.Fatalf("no %q on the screen, %v:\n%s", text, err, p.seen)
		}
		p.seen += string(block[:n])
	}
	before, after, _ := strings.Cut(p.seen, text)
	p.seen = after
	return before
}

func (p *person) types(line string) {
	p.t.Helper()
	if _, err := io.WriteString(p.screen, line+"\n"); err != nil {
		p.t.Fatal(err)
	}
}

// TestWebLogin is an operator's first login: account, password and second factor are made on the
// terminal, and the link that comes out leads into the console.
func TestWebLogin(t *testing.T) {
	t.Parallel()
	work, err := os.MkdirTemp("", "w") // short enough for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(work) })
	bin := binary(t)
	command := func(args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(bin, "pyvnode"), args...)
		cmd.Dir, cmd.Env = work, []string{"HOME=" + work, "PATH=" + bin, "GORACE=atexit_sleep_ms=0"}
		return cmd
	}
	p, err := launch(command("run", "--format", "json", "--listen", "/ip4/127.0.0.1/tcp/0", "--legacy-listen", "off", "--web-listen", "127.0.0.1:0"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.stop(); err != nil {
			t.Error(err)
		}
	})
	node, err := p.ready()
	if err != nil {
		t.Fatal(err)
	}

	login := command("web", "login", "anna")
	var out bytes.Buffer
	login.Stdout = &out
	anna := atTerminal(t, login)
	anna.reads(`There is no user "anna". Make one? [y/N] `)
	anna.types("y")
	anna.reads("an administrator of the node? [y/N] ")
	anna.types("y")
	for _, word := range []string{"short", "four words are enough"} {
		anna.reads("password: ")
		anna.types(word)
		anna.reads("the same again: ")
		anna.types(word)
	}
	anna.reads("type its secret: ")
	secret := strings.TrimSpace(anna.reads("\n"))
	anna.reads("the code that it shows now: ")
	anna.types("000000")
	anna.reads("That code is wrong.")
	anna.reads("the code that it shows now: ")
	code, err := totp.GenerateCode(secret, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	anna.types(code)
	anna.reads("It works once.")
	if err := login.Wait(); err != nil {
		t.Fatal(err)
	}

	link := regexp.MustCompile(`(?m)^link +(\S+/login/code)#(\S+)$`).FindStringSubmatch(out.String())
	if link == nil || !strings.HasPrefix(link[1], node.Web) {
		t.Fatalf("no link:\n%s", &out)
	}
	jar, _ := cookiejar.New(nil) // without options it does not fail
	browser := &http.Client{Jar: jar}
	for i, want := range []string{"<h1>Home</h1>", "This code is wrong or has expired."} {
		answer, err := browser.PostForm(link[1], url.Values{"code": {link[2]}})
		if err != nil {
			t.Fatal(err)
		}
		page, err := io.ReadAll(answer.Body)
		if _ = answer.Body.Close(); err != nil || !strings.Contains(string(page), want) {
			t.Errorf("time %d: %s, %v\n%s", i+1, answer.Status, err, page)
		}
	}

	// An enrolment that is abandoned leaves the second factor as it was.
	enrol := command("user", "enrol", "anna")
	anna = atTerminal(t, enrol)
	anna.reads("the code that it shows now: ")
	anna.types("")
	if err := enrol.Wait(); err != nil {
		t.Fatal(err)
	}
	login = command("web", "login", "anna")
	if asked := atTerminal(t, login).reads("It works once."); strings.Contains(asked, "second factor") || login.Wait() != nil {
		t.Errorf("the login after an abandoned enrolment shows %q", asked)
	}
}
