//go:build unix

package e2e

import (
	"os"
	"strings"
	"testing"
)

// The guide's commands print what it shows, and its cron line is silent until the writer cheats.
func TestVerifyingNodeGuide(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const prepare = `
export PYVNODE_DATA=auditor PYVNODE_LISTEN=/ip4/127.0.0.1/tcp/0
office() { pyvnode --data office "$@"; }
start() {
	office run --legacy-listen off --web-listen off >office.log 2>&1 &
	until office peers --bootstrap >bootstrap.json; do sleep 0.2; done
}
office network create --public --name 'Village Fund' --party Office --strength 1
start
office election define --recorded --title Roof --motion --voters desk --desk this
office election serve Roof
for n in 1 2 3; do office election register Roof --desk this --voter $n --commit "$(printf %064d $n)"; done
office election open Roof
for vote in '1 yes' '2 yes' '3 no'; do office election cast Roof $vote; done
office election closing Roof
until office election events Roof | grep shut; do sleep 0.2; done
office election close Roof
office stop; wait
cp -R office earlier
office put --kind gift amount=1000
start
NETWORK=$(grep -o '[0-9a-f]\{64\}' bootstrap.json)
`
	const cheat = `
office stop; wait
rm -r office; mv earlier office
office put --alone --kind gift amount=10
start
pyvnode peers add $(grep -o '/ip4[^"]*' bootstrap.json)
`
	script, promised := prepare, ""
	var cron string
	for _, b := range blocks(t, "docs/operating/verifying-node.md", "") {
		switch b.language {
		case "sh":
			if strings.Contains(b.text, "exit code") { // the guide's part about a check that fails
				script += cheat + cron
				promised += "mail: …Office signed two histories…\n"
			}
			script += b.text
		case "text":
			promised += b.text
		case "crontab":
			_, line, _ := strings.Cut(b.text, "* * * * ")
			cron = "mail=$({ " + line + "} 2>&1 || true); echo mail: $mail.\n"
			script += cron
			promised += "mail: .\n"
		}
	}

	path := binary(t) + string(os.PathListSeparator) + os.Getenv("PATH")
	out, err := bash(t, t.TempDir(), []string{"PATH=" + path}, script+"office stop\n")
	if missing := lacks(out, promised); err != nil || missing != "" {
		t.Errorf("error %v, missing line %q:\n%s", err, missing, out)
	}
}
