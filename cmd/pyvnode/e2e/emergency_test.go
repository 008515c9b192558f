//go:build unix

package e2e

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/core/backup"
)

// emergencyTools runs parties as directories. "step" runs a command of the manual, and repeats it as a
// person would while the other nodes catch up.
const emergencyTools = `
umask 077
export PYVNODE_WITNESS_AFTER=1 PYVNODE_WEB_LISTEN=off PYVNODE_LEGACY_LISTEN=off
at() { pyvnode --data "$@"; }
retry() {
    local end=$((SECONDS + 120))
    until "$@" >said 2>&1; do
        if [ $SECONDS -gt $end ]; then echo "failed: $*"; cat said; exit 1; fi
        sleep 0.3
    done
}
says() { at "${@:2}" --format json >answer; cat answer; grep -q -e "$1" answer; }
ready() { for party; do retry says '"signing":"ready"' "$party" status; done; }
start() {
    for party; do
        local port=PORT_$party
        pyvnode --data "$party" run --quiet --listen "/ip4/127.0.0.1/tcp/${!port}" >/dev/null &
        echo $! >"$party.pid"
        retry at "$party" status
    done
}
stop() { for party; do kill "$(<"$party.pid")"; wait "$(<"$party.pid")"; done; }
step() {
    export PYVNODE_DATA=$1 DATA=$1
    retry eval "$2"
    if [[ $2 = *propose* ]]; then PROPOSAL=$(awk '$1 == "proposal" { print $2; exit }' said); fi
}
keep_book() {
    at "$1" vault init --key-file vault.key
    at "$1" book create Fees --currency GBP --trustee "$NORTH"
    at "$1" book donate Fees 7.00 --to Bank --donor Amina --key-file vault.key --wait confirmed
}

BACKUP=disk BOOK=Fees
NORTH=$(at North identity --create)
at Office network create --public --name Club --strength 1 --party Office --member "North=$NORTH" --member "South=$(at South identity --create)"
ADDRESS=/ip4/127.0.0.1/tcp/$PORT_Office/p2p/$(at Office identity)
at North network join Office/genesis.json "$ADDRESS"
at South network join Office/genesis.json "$ADDRESS"
start Office North South
ready Office North South
`

// emergencies are scripts in which a line "@ SECTION N" stands for a block of the manual.
var emergencies = map[string]string{
	"stolen computer": `
keep_book South
echo 'a long password' >password
at South user add treasurer --web-only=false --password-file password
at South backup disk --recipient "$RECIPIENT"
stop South
rm -r South
@ A stolen key 2
retry says 'was revoked' North status
start South
@ A lost key 1
retry at South book donate Fees 1.00 --to Bank --dry-run
stop South
@ A lost key 2
start South
retry says Amina South book entries Fees --key-file vault.key
says treasurer South user list
at South backup new-disk --recipient "$RECIPIENT"
`,
	"stolen key, then no quorum": `
keep_book Office
@ A stolen key 1
retry says 'was revoked' North status
stop South Office North
@ A lost quorum 1
@ A lost quorum 2
start Office North
@ A lost quorum 3
retry says Amina Office book entries Fees --key-file vault.key
at Office book donate Fees 1.00 --to Bank --wait confirmed
`,
	"damaged ledger, then a restore without that party": `
at South put --kind note text=early --wait confirmed
stop South
rm South/ledger/*.log
@ A damaged ledger 1
says early South export
start South
ready South
at South put --kind note text=rebuilt --wait confirmed

at Office backup disk --recipient "$RECIPIENT"
stop South
at Office put --kind note text=later --wait confirmed
stop Office
rm -r South Office
at Office restore disk --identity key.txt
start Office
retry says 'have not answered: South"' Office status
@ A lost party 1
retry says '"predecessor":{' Office network show
ready Office North
at Office put --kind note text=again --wait confirmed
at North audit
`,
}

// TestEmergencies follows the emergency procedures of docs/operating/emergencies.md on real nodes.
func TestEmergencies(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	key, err := backup.NewIdentity()
	must(t, err)
	manual := emergencySteps(t)

	for name, script := range emergencies {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := t.TempDir()
			must(t, os.WriteFile(filepath.Join(work, "key.txt"), []byte(key.String()), 0o600))
			env := []string{"PATH=" + binary(t) + ":/usr/bin:/bin", "RECIPIENT=" + key.Recipient().String()}
			for _, party := range []string{"Office", "North", "South"} {
				env = append(env, "PORT_"+party+"="+freePort(t))
			}

			if out, err := bash(t, work, env, emergencyTools+manual.Replace(script)); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

// emergencySteps returns a replacer that inserts the manual's blocks. It fails if one is never used.
func emergencySteps(t *testing.T) *strings.Replacer {
	t.Helper()
	command := regexp.MustCompile(`(?m)^(.*?) +# (\w+)$`)
	scripts := strings.Join(slices.Collect(maps.Values(emergencies)), "")

	var pairs []string
	for _, section := range []string{"A damaged ledger", "A stolen key", "A lost key", "A lost party", "A lost quorum"} {
		for i, block := range shells(t, "docs/operating/emergencies.md", section) {
			line := fmt.Sprintf("@ %s %d\n", section, i+1)
			if !strings.Contains(scripts, line) {
				t.Errorf("no script has the line %q", line)
			}
			// There is no terminal on which to type the vault's passphrase.
			block = strings.ReplaceAll(block, "vault import", "vault import --key-file vault.key")
			pairs = append(pairs, line, command.ReplaceAllString(block, "step $2 '$1'"))
		}
	}
	return strings.NewReplacer(pairs...)
}

// TestManualRepairs follows the manual's repairs after damage to a store, and to the backup.
func TestManualRepairs(t *testing.T) {
	t.Parallel()
	failed := shells(t, restoreManual, "A failed backup")
	script := `export PYVNODE_DATA=$PWD/node
fails() { if "$@"; then echo "succeeded: $*"; exit 1; fi; }
pyvnode init --public --strength 1
pyvnode vault init --key-file vault.key
cp node/vault/sealed sealed
` + shells(t, backupManual, "Make a backup")[0] + `
: >node/vault/sealed
` + failed[0] + `
cmp sealed node/vault/sealed
rm -r node/vault
` + failed[1] + `
rm backup/*2-store-identity.pem.age
export PYVNODE_DATA=$PWD/new
fails pyvnode restore backup --passphrase-file passphrase
` + shells(t, restoreManual, "A damaged backup")[0] + `
cmp node/identity.pem new/identity.pem
`
	if out, err := bash(t, t.TempDir(), []string{"PATH=" + binary(t) + ":/usr/bin:/bin"}, script); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
