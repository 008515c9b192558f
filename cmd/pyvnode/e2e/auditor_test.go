//go:build unix

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
)

// auditedClub starts a sole party, whose auditor checks it once. The party keeps its address when it
// restarts, and has a copy of its directory to go back to.
const auditedClub = `
umask 077
trap 'echo "failed: $BASH_COMMAND"' ERR
export PYVNODE_LISTEN=/ip4/127.0.0.1/tcp/0 PYVNODE_WEB_LISTEN=off PYVNODE_LEGACY_LISTEN=off
address=/ip4/127.0.0.1/tcp/$CLUB_PORT
club() { pyvnode --data club "$@"; }
auditor() { pyvnode --data auditor "$@"; }
second() { pyvnode --data second "$@"; }
soon() {
	local deadline=$((SECONDS + 180))
	until "$@" >out 2>&1; do
		[ $SECONDS -lt $deadline ] || { cat out; echo "never: $*"; exit 1; }
		sleep 0.2
	done
}
exits() { code=0; "${@:2}" >out 2>&1 || code=$?; cat out; [ $code = $1 ] || { echo "exit $code: $*"; exit 1; }; }
says() { tr -s ' \n' ' ' <out | grep -E "$1" >/dev/null || { echo "missing: $1"; exit 1; }; }
start() {
	club run --listen "$address" >>club.log 2>&1 &
	soon club status
	club peers --bootstrap >list.json
}
watch() { auditor run >>auditor.log 2>&1 & soon auditor status; }
has_key() { [ "$(club identity)" = "$1" ] && club status; }
new_key() { next=$(club identity --next | tail -n 1); club network propose --replace Office; soon has_key "$next"; }
writes() { club confirm-only-copy --observers-asked || true; club put --kind gift "amount=$1"; }
follow() { club network finish --follow; soon cmp club/genesis.json auditor/genesis.json; soon club status; }
go_back() { club stop; rm -r club; cp -R older club; start; }

club network create --public --name Fund --party Office --strength 1
club put --kind gift amount=5
cp -R club older
start
exits 0 auditor check --peers list.json
`

var auditorStories = map[string]string{
	"dates": `
says 'PASSED as of [0-9]+ [A-Za-z]+ 20.* UTC, compared with 1 of 1 party'
[ -f auditor/audit.json ] # the console shows the check as the last audit
exits 2 auditor check --max-age soon
exits 6 auditor check --parties 2
exits 4 auditor check --network "$(printf %064d 1)"
says 'WRONG on .* UTC: .* genesis document of network'
SECONDS=0
exits 6 club check
says 'COULD NOT CHECK on .*no other party'
[ $SECONDS -lt 50 ] # a sync would wait for a minute
exits 6 auditor doctor
says 'Office had the same ledger on'

pyvnode --data mirror sync --peers list.json
pyvnode --data mirror run >mirror.log 2>&1 &
soon pyvnode --data mirror status
club stop
exits 6 pyvnode --data newcomer check --peers list.json --format json
says '"result": ?"could-not-check"'
auditor peers add $(pyvnode --data mirror peers --bootstrap | grep -o -m 1 '/ip4[^"]*')
watch
exits 0 auditor status
says 'Office: .*had the same ledger on'
exits 0 auditor sync
says 'No party answered: this node has the same ledger as 0 of 1 party and 1 other peer'
exits 6 auditor check
says 'COULD NOT CHECK on .*Office had the same ledger on'
auditor stop
auditor check --max-age 1d --quiet >mail 2>&1
[ ! -s mail ]
`,
	"moved sole party": `
club stop
mv club original && cp -R original club
names_the_step() { says 'only copy: pyvnode confirm-only-copy'; [ "$(grep -c 'any party\|its peers' out)" = 0 ]; }
exits 7 club put --kind gift amount=1
names_the_step
start
exits 1 club put --kind gift amount=1
names_the_step
grep -q 'pyvnode confirm-only-copy' club.log
exits 0 club restore --nothing-lost
says 'until you run "pyvnode confirm-only-copy'
club confirm-only-copy
club put --kind gift amount=1

echo short >password
exits 2 club user add anna --password-file password
says 'web-only=false'
`,
	"rehearsal": `
club election define --recorded --title Hall --motion --test
club election define --recorded --title Roof --motion
exits 0 auditor check
says 'ballot Hall \([0-9a-f]+\) test this is a rehearsal'
[ "$(grep -c rehearsal out)" = 1 ]
`,
	"overlapping checks": `
auditor check >first 2>&1 &
first=$!
auditor sync >second 2>&1 &
second=$!
exits 0 auditor check
wait $first || { cat first; exit 1; }
wait $second || { cat second; exit 1; }
[ "$(cat first out | grep -c WARN)" = 0 ]
`,
	"sync while the node of a check is running": `
club stop
pyvnode --data auditor check >first 2>&1 &
first=$!
soon auditor status
auditor sync >second 2>&1 &
second=$!
soon grep 'Waiting for it to end' second
start
kill $first || true # it may have passed already
wait $second || { cat second; exit 1; }
`,
	"quiet check of an overdrawn book": `
club book create Main
club book account Main Bank --class holding --asset USD/2
club book account Main Costs --class spending --asset USD/2
club book fund Main General
exits 0 auditor check --quiet
[ ! -s out ]

club book pay Main 5000.00 --from Bank --fund General
exits 0 auditor check
counted=$(grep -o 'see the [0-9]* warning' out | tr -dc 0-9)
[ "$(grep -c '^WARNING' out)" = 0 ] # the report has them, so they are not repeated
exits 0 auditor check --quiet
says 'WARNING book "Main" \([0-9a-f]+\): .*Bank'
[ "$(grep -c '^WARNING' out)" = "$counted" ]

ids=$(tr -s ' \n' ' ' <out | grep -o -e '--acknowledge [0-9a-f]*')
exits 0 auditor check $ids
says 'Bank'
exits 0 auditor check --quiet
[ ! -s out ]

# A change of parties gives the book a new ID, which must not bring the warnings back.
first=$(club book list --format json | grep -o '"book": *"[0-9a-f]*' | sed -n '1s/.*"//p')
new_key
has_new_id() { club book list --format json | grep '"book":' | grep -v "\"book\": *\"$first"; }
soon has_new_id
soon auditor check
exits 0 auditor check --quiet
[ ! -s out ]

club book pay Main 1.00 --from Bank --fund General
exits 0 auditor check --quiet
says 'WARNING book "Main" \([0-9a-f]+\): .*Bank'

for id in $(club book check Main | sed -n 's/^  *\([0-9a-f]\{8\}\): .*/\1/p'); do
	club book explain Main "$id" 'Minute 7'
done
exits 0 auditor check --quiet
says 'WARNING book "Main" \([0-9a-f]+\): .*Minute 7'
`,
	"acknowledged fork of the only party": `
club put --kind gift amount=500
exits 0 auditor check
go_back
soon writes 50
exits 4 auditor check
auditor evidence acknowledge "$(club identity)"
exits 0 auditor check --quiet
says 'WARNING no party can write to this network any more'

club stop
club network create --successor-of club --name Next --party Office --strength 1
start
auditor network join club/genesis.json "$address/p2p/$(club identity)"
soon auditor check
says 'did not sign its successor'
exits 0 auditor check --quiet
[ ! -s out ]
`,
	"only new entries": `
hourly() { exits "${1:-0}" auditor check --full-every 1d; }
continues() { hourly; says 'PASSED as of .* UTC.*; last full audit on .* UTC, and older entries were not read again'; }
starts_again() { hourly; says "Auditing everything: .*$1"; [ "$(grep -c 'not read again' out)" = 0 ]; continues; }

club put --kind gift amount=500
continues
says 'entries 2, of which this audit read 1;'
exits 0 auditor check --full-every 1ms
says 'Auditing everything: the last full audit was on'

club export --raw --output all.entries
auditor import all.entries
starts_again 'imported'
mv auditor moved && cp -R moved auditor
starts_again 'another copy'
cp -Rp auditor stick && find auditor -type f -exec rm {} + && cp -Rp stick/. auditor
starts_again 'another copy'
cp -Rp auditor/ledger tables && cp -Rp tables/. auditor/ledger # overwrites the files in place
starts_again 'another copy'
auditor backup saved --passphrase-file "$BACKUP_PASS" && rm -r auditor && auditor restore saved --no-secrets --passphrase-file "$BACKUP_PASS" && cp moved/identity.pem auditor
starts_again 'restored'
rm auditor/ledger/MANIFEST-* && auditor rebuild
starts_again 'rebuilt'
echo table >auditor/damage-seen
starts_again 'sign of damage'

watch
club put --kind gift amount=7
continues
auditor import all.entries
starts_again 'imported'
auditor stop

new_key
starts_again 'no check has done so'
says '2 of 2 networks'
go_back
soon writes 50
hourly 4
says 'WRONG on .*Office signed two histories in the earlier network.*not read again'
`,
	"new key, and back to the old one": `
club put --kind gift amount=500
new_key
exits 0 auditor check
says '2 of 2 networks'
club peers --bootstrap >list.json
exits 0 second check --peers list.json

go_back
soon writes 50
exits 4 auditor check
says 'reached: Office answered from an earlier network .* WRONG on .*Office signed two histories in the earlier network'
follow
exits 4 second check --max-age 1d
says 'reached: Office answered with its former key .*contradicted .* WRONG on .*Office signed two histories'
auditor evidence show "$(club identity)" --output fork.evidence
pyvnode --data nobody evidence verify fork.evidence --genesis older/genesis.json
auditor backup saved --passphrase-file "$BACKUP_PASS"
pyvnode --data restored restore saved --no-secrets --passphrase-file "$BACKUP_PASS"
exits 4 pyvnode --data restored audit
auditor evidence acknowledge "$(club identity)"
exits 0 auditor audit
`,
	"rewrite behind a new key, and a restore without secrets": `
club put --kind gift amount=500
exits 0 auditor check
go_back
soon writes 50
new_key
exits 4 auditor check
restore_fails() {
	rm -rf saved restored
	auditor backup saved --new --passphrase-file "$BACKUP_PASS"
	pyvnode --data restored restore saved --no-secrets --passphrase-file "$BACKUP_PASS"
	exits 4 pyvnode --data restored audit
	says 'Office signed two histories in the earlier network'
}
restore_fails

rm -r auditor/evidence # as release 0.6.0 left it
restore_fails

rm -r auditor/evidence
exits 4 auditor check
[ -d auditor/evidence ]
`,
	"rewrite behind an imported successor": `
club put --kind gift amount=500
exits 0 auditor check
club stop
pyvnode --data older put --alone --kind gift amount=50
pyvnode --data older network create --successor-of older --name Next --party Office --strength 1
pyvnode --data older export --raw --output next.entries
auditor network join older/genesis.json
auditor import next.entries
auditor backup saved --passphrase-file "$BACKUP_PASS"
pyvnode --data restored restore saved --no-secrets --passphrase-file "$BACKUP_PASS"
exits 4 pyvnode --data restored audit
says 'Office signed two histories in the earlier network'
`,
	"the fork disputes the admission": `
club stop; rm -r club older auditor
club network create --name Fund --party Office --private --strength 1
witness() { pyvnode --data witness "$@"; }
club network observer admit Witness "$(witness identity --create)"
cp -R club older
club network observer admit Auditor "$(auditor identity --create)"
start
exits 0 auditor check --peers list.json
exits 0 witness check --peers list.json

go_back
soon writes 50
club restore --nothing-lost
club network observer admit Auditor "$(auditor identity)"
club network observer admit Former "$(second identity --create)"
club network observer remove Former

# The witness refuses the party once it has the evidence. The party may or may not have fetched the
# evidence by then, so it goes back to a copy that certainly lacks it.
club stop; rm -r older; cp -R club older; start
has_evidence() { "$1" evidence list | grep Office; }
witness run >witness.log 2>&1 &
soon has_evidence witness
go_back
soon has_evidence club
exits 5 club put --kind gift amount=60
says 'its own log is frozen'
witness stop

exits 4 auditor check
says 'WRONG on .*Office signed two histories'
exits 0 auditor export
[ "$(grep -c '"50"' out)" = 0 ]
exits 6 second check --peers list.json
[ "$(second evidence list)" = none ]

# The party founds a successor, and follows the advice about its key.
club stop
exits 0 pyvnode --data elsewhere network create --successor-of club --name Fund --party Office
[ "$(grep -c 'keeps the key' out)" = 0 ]
exits 0 club network create --successor-of club --name Fund --party Office
says 'Office keeps the key whose log is frozen'
start
soon writes 70
frozen=$(club identity)
new_key

# A later successor gets the same warning if that key returns.
club stop
exits 0 pyvnode --data later network create --successor-of club --name Fund --party Office --member "Old=$frozen"
says "$frozen keeps the key whose log is frozen"
`,
	"lost ledger": `
rm -r auditor/ledger
exits 6 auditor check
says 'COULD NOT CHECK on .*there is no ledger.*pyvnode rebuild'
exits 3 auditor sync
says 'pyvnode rebuild'
auditor rebuild
exits 0 auditor check
`,
	"back to a public network": `
club put --kind gift amount=500
club network propose --private
soon club network observer admit Auditor "$(auditor identity)"
exits 0 auditor check
go_back
soon writes 50
exits 4 auditor check
says 'WRONG on .*Office signed two histories in the earlier network'
`,
	// Copies of parties follow the auditor's handovers at once, and then serve only the final ledger.
	"two parties go back": `
club stop; rm -r club older auditor
partner() { pyvnode --data partner "$@"; }
club network create --public --name Town --party Office --strength 1 --member "Partner=$(partner identity --create)"
partner network join club/genesis.json "$address/p2p/$(club identity)"
confirms() { soon club put --kind gift "amount=$1" --wait confirmed; }
start; partner run >>partner.log 2>&1 &
confirms 5
club stop; partner stop; cp -R club older; cp -R partner partner.older

start; partner run >>partner.log 2>&1 &
confirms 500
next=$(club identity --next | tail -n 1)
soon partner network approve "$(club network propose --replace Office | sed -n 's/^proposal *//p')"
soon has_key "$next"
confirms 6
club peers --bootstrap >list.json
exits 0 auditor check --peers list.json --parties 1
exits 0 partner check

partner stop; rm -r partner; cp -R partner.older partner
go_back; partner run >>partner.log 2>&1 &
confirms 50
exits 4 auditor check
says 'WRONG on .*a quorum of its cosigners did so'
`,
	"shorter log": `
new_key
club peers --bootstrap >list.json
exits 0 second check --peers list.json
exits 0 auditor check
go_back
exits 6 auditor check --max-age 1d
says 'COULD NOT CHECK .*Office answered from an earlier network'
[ "$(auditor evidence list)" = none ]
follow
exits 6 second check --max-age 1d
says 'COULD NOT CHECK .*Office answered with its former key'
[ "$(second evidence list)" = none ]
`,
	"second successor": `
new_key
exits 0 auditor check
go_back
soon writes 50
new_key
exits 4 auditor check
says 'WRONG on .*Office signed two histories'
says 'WRONG on .*Office signed two successors'
watch
auditor peers --bootstrap >list.json
exits 4 second check --peers list.json
says 'WRONG on .*Office signed two successors'
auditor stop
id=$(auditor evidence list | sed -n 's/.*evidence \(.*\), kind two-successors.*/\1/p')
auditor evidence show "$id" --output split.evidence
exits 0 pyvnode --data nobody evidence verify split.evidence --genesis older/genesis.json
head -n 1 split.evidence >half.evidence
exits 4 pyvnode --data nobody evidence verify half.evidence --genesis older/genesis.json
exits 6 auditor doctor
says 'Office signed two successors'
exits 0 auditor export --raw --output all.entries
says 'the export leaves out [0-9]* proof'
`,
	"incomplete": `
new_key
club stop
cp club/handovers.json auditor
watch
exits 0 auditor list --kind gift
says 'last copy.* gift'
exits 6 auditor audit --recount
says 'this copy is incomplete'
start
exits 0 auditor check
`,
	"refused": `
new_key
exits 0 auditor check
club put --kind gift amount=700
exits 0 auditor check
auditor backup saved --passphrase-file "$BACKUP_PASS"
club network propose --private
soon grep '"private"' club/genesis.json
soon club status
exits 6 auditor check --max-age 1d
says 'Office refused this node.*hint: ask a party to admit this node'
exits 6 auditor audit --recount
says 'recount of 0 ballots.*this copy is incomplete.*hint: ask a party to admit this node'

# A backup has the last copy, and the final ledger before it.
exits 0 auditor backup saved --passphrase-file "$BACKUP_PASS"
says 'last copy of the earlier network'
auditor backup fresh --passphrase-file "$BACKUP_PASS"
pyvnode --data restored restore fresh --no-secrets --passphrase-file "$BACKUP_PASS"
pyvnode --data restored export >restored.txt
auditor export | cmp - restored.txt
[ "$(grep -c '"gift"' restored.txt)" = 2 ]
exits 6 pyvnode --data restored audit

club network observer admit Auditor "$(auditor identity)"
exits 0 auditor check
exits 0 auditor backup saved --passphrase-file "$BACKUP_PASS" --purge
exits 1 compgen -G 'saved/*incomplete*'
`,
	"damage": `
seq 600 | sed 's/.*/{"kind":"order","json":&}/' >orders
club put --batch --file orders >/dev/null
club stop; start; club stop
table=$(ls -S club/ledger/*.sst | sed -n 1p)
cp "$table" intact
printf damage | dd of="$table" bs=1 seek=$(($(wc -c <intact) * 3 / 10)) conv=notrunc
start
exits 4 club list --kind order
says 'pyvnode rebuild'
exits 1 club doctor
says 'read a damaged file'
club stop
cp intact "$table"
exits 6 club doctor
says 'read a damaged file'
club audit
exits 6 club doctor
[ "$(grep -c damage out)" = 0 ]
`,
}

func runAuditorStory(t *testing.T, story string, env ...string) {
	t.Helper()
	t.Parallel()
	passphrase := filepath.Join(t.TempDir(), "passphrase")
	must(t, os.WriteFile(passphrase, []byte("correct horse"), 0o600))
	env = append(env, "BACKUP_PASS="+passphrase, "PATH="+binary(t)+string(os.PathListSeparator)+os.Getenv("PATH"), "CLUB_PORT="+freePort(t))
	if out, err := bash(t, t.TempDir(), env, auditedClub+story); err != nil {
		// The end comes first, because a viewer may cut a long log short.
		lines := strings.SplitAfter(out, "\n")
		t.Errorf("%v, after these lines:\n%s", err, strings.Join(lines[max(0, len(lines)-30):], ""))
		t.Logf("the whole output:\n%s", out)
	}
}

func TestAuditor(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for name, story := range auditorStories {
		t.Run(name, func(t *testing.T) { runAuditorStory(t, story) })
	}
}

// The manual's systemd service must mail whatever cron would, and keep the check's exit code.
func TestSystemdScriptMailsWarningsAndFailures(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	const story = `
mkdir tools
printf '#!/bin/sh\n{ echo "$*"; cat; } >mailed\n' >tools/mail
printf '%s' "$SCRIPT" >tools/pyvnode-verify
chmod +x tools/*
set_network() { sed "s/^NETWORK=.*/NETWORK=$1/" tools/pyvnode-verify >edited; cat edited >tools/pyvnode-verify; }
verify() { PATH=$PWD/tools:$PATH PYVNODE_DATA=auditor pyvnode-verify; }

set_network "$(club network show | grep -o -E '[0-9a-f]{64}' | sed -n 1p)"
exits 0 verify
[ ! -e mailed ]

club book create Main --currency USD --opening 100 --date 2026-01-01
club book pay Main 5000.00 --from Bank
exits 0 verify
says 'WARNING book "Main"'
grep 'Bank is overdrawn' mailed

set_network "$(printf %064d 1)"
exits 4 verify
grep 'exit code 4' mailed
grep 'WRONG on' mailed
`
	scripts := shells(t, "docs/reference/checking.md", "With systemd")
	if len(scripts) != 1 {
		t.Fatalf("the section has %d scripts, want 1", len(scripts))
	}
	runAuditorStory(t, story, "SCRIPT="+scripts[0])
}

// The exit codes follow from rule A3, and the balance from the two gifts.
func TestBothRecountsFollowTheSpecification(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	const story = `
club book create Ayşe
club book account Ayşe Cash --class holding --asset USD/2
club book account Ayşe Gifts --class income --asset USD/2
club book fund Ayşe General
club book donate Ayşe 100.25 --to Cash
club book donate Ayşe 19.50 --to Cash
both_exit() {
	club export --raw --force --output club.entries
	exits $1 club audit --recount club.entries
	says 'holds 119.75 USD'
	exits $1 env PYTHONIOENCODING=cp1252 "$PYTHON" -B "$VERIFIER/verify.py" recount club.entries
	says " 119.75[ A-Z]* in 'Cash'"
}
both_exit 0
club put --kind ballot Action=define rules=99 title=Malformed "registrar=$(club identity)"
both_exit 0
club put --kind book Action=create rules:=3 title=Newer "writer=$(club identity)"
both_exit 4

exits 6 auditor check
says 'COULD NOT CHECK .*Office defined a book with rules 3'
id=$(grep -o -e '--acknowledge [0-9a-f]*' out)
exits 3 auditor check --acknowledge 0123456789ab
exits 0 auditor check $id
exits 0 auditor check
says 'PASSED .*not counted: 1 ballot or book'
exits 4 auditor audit --recount
club put --kind ballot Action=define rules:=6 title=Newer "registrar=$(club identity)"
exits 6 auditor check
`
	python, verifier := ledgertest.FindVerifier(t)
	runAuditorStory(t, story, "PYTHON="+python, "VERIFIER="+verifier)
}
