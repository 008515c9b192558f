//go:build unix

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/needtest"
)

// standIns are what a bare Debian machine has, for the one in the directory $root.
const standIns = `
unset "${!PYVNODE_@}"
export PYVNODE_WEB_LISTEN=127.0.0.1:0
apt() {
    case $2 in
    *pyvnode_*) if [ -e "$root.pid" ]; then systemctl try-restart pyvnode; fi ;;
    *) mkdir -p "$root/etc/$2" ;;
    esac
}
install() { mkdir -p "${!#}"; }
runuser() { shift 3; "$@"; }
systemctl() {
    [[ $* = *pyvnode ]] || return 0
    if [ -e "$root.pid" ]; then kill "$(<"$root.pid")"; wait "$(<"$root.pid")"; fi
    env $(cat "$root"/etc/systemd/system/pyvnode.service.d/* 2>/dev/null | sed -n 's/^Environment=//p') \
        PYVNODE_DATA="$root/data" XDG_CONFIG_HOME="$root/etc" pyvnode run --quiet &
    echo $! >"$root.pid"
    until node status >/dev/null 2>&1; do kill -0 "$(<"$root.pid")"; sleep 0.1; done
}
`

// TestOperations follows docs/operating/run-a-server.md on three machines, which are directories here, and
// checks that each command says what is written there.
func TestOperations(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	needtest.Program(t, "promtool")
	const server = "docs/operating/run-a-server.md"
	docs, err := filepath.Abs("../../../docs")
	if err != nil {
		t.Fatal(err)
	}
	work := t.TempDir()
	office, oak, observers := filepath.Join(work, "office"), filepath.Join(work, "oak"), filepath.Join(work, "observers")
	here := map[string]*strings.Replacer{}
	for _, root := range []string{office, oak, observers} {
		port := freePort(t)
		here[root] = strings.NewReplacer("/var/lib/pyvnode", `"$root"/data`, "/etc/", root+"/etc/", "=/etc ", "="+root+"/etc ", "/mnt/", root+"/mnt/", "/usr/share/doc/pyvnode/docs", docs,
			"0.0.0.0/tcp/4711", "127.0.0.1/tcp/"+port, "0.0.0.0/udp/4711", "127.0.0.1/udp/"+port, "127.0.0.1:9471", "127.0.0.1:0",
			"node doctor\n", "node doctor || true\n") // it may warn about nodes that listen only on loopback
	}

	var script strings.Builder
	script.WriteString(standIns)
	type step struct{ commands, promised string }
	var steps []step
	follow := func(document, section string, machines ...string) {
		for _, root := range machines {
			fmt.Fprintf(&script, "root=%q\n", root)
			for _, b := range blocks(t, document, section) {
				switch b.language {
				case "sh":
					fmt.Fprintf(&script, "echo '=== step %d'\n%s", len(steps), here[root].Replace(b.text))
					steps = append(steps, step{commands: b.text})
				case "text":
					steps[len(steps)-1].promised = here[root].Replace(b.text)
				}
			}
		}
	}
	follow(server, "Install", office, oak, observers)
	follow(server, "Configure", office, oak, observers)
	fmt.Fprintf(&script, "OAK=$(pyvnode --data %q identity) OBSERVERS=$(pyvnode --data %q identity)\n", oak+"/data", observers+"/data")
	follow(server, "Found the network", office)
	script.WriteString(`read -r ADDRESS HASH < <(echo $(node invite) | sed -nE 's/.*--from ([^ ]+) --network ([^ ]+).*/\1 \2/p')` + "\n")
	follow(server, "Join it", oak, observers)
	script.WriteString("RECIPIENT=age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p\n")
	for _, section := range []string{"Open the console", "Back up every day", "Set up alerts", "Check the server"} {
		follow(server, section, office)
	}
	follow("docs/operating/upgrading.md", "On a server", office)

	out, err := bash(t, work, []string{"PATH=" + binary(t) + ":" + os.Getenv("PATH")}, script.String())
	if err != nil {
		t.Errorf("%v; all that was said:\n%s", err, out)
	}
	_, rest, _ := strings.Cut(out, "=== step 0\n")
	for i, s := range steps {
		var said string
		said, rest, _ = strings.Cut(rest, fmt.Sprintf("=== step %d\n", i+1))
		if missing := lacks(said, s.promised); missing != "" {
			t.Errorf("%q is missing in what these commands say:\n%s\n--- they say:\n%s", missing, s.commands, said)
		}
	}
}
