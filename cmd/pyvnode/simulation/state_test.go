//go:build unix

package simulation

import (
	"fmt"
	"strings"

	"pyvnode/node/client"
)

// changeOrder has a party replace the current records of one of two keys. Other parties may be offline, or may
// have lost records, so it can cause a conflict, or resolve one.
func (w *world) changeOrder(args []string) {
	m := pick(w.online(), args[0])
	key := pick([]string{"A1", "A2"}, args[1])
	if w.upgrades && m != w.office { // It may still run the latest release.
		m = w.office
	}

	replaces := "none"
	for _, row := range decodeLines[client.Row](m.run("state", "--kind", "order", "--key", key, "--unconfirmed")) {
		replaces = strings.Join(row.Replaced().IDs, ",")
	}
	_, err := m.try("put", "--kind", "order", "--key", key, "--replaces", replaces, "--json", fmt.Sprint(w.next()))
	require(err == nil || hasReason(err, "condition-failed"), "%v", err) // Another record may just have arrived.
	w.hasOrders = true
}

func (w *world) ordersAreComparable() bool { return w.hasOrders && !w.upgrades && w.allRun() }

func (w *world) checkOrders() {
	want := w.office.run("state", "--kind", "order")
	for _, m := range w.partners {
		got := m.run("state", "--kind", "order")
		require(string(got) == string(want), "%s has\n%s\nbut the office has\n%s", m.party, got, want)
	}
}
