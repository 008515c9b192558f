//go:build unix

package simulation

// observerFact is the standing of the only observer: admitted, lapsed, or absent.
var observerFact = fact{kindObserver, "Auditors"}

const (
	admitted = "admitted"
	lapsed   = "lapsed"
)

func (w *world) goPrivate([]string) {
	if !decode[struct{ Private bool }](w.office.run("network", "show")).Private {
		w.changeParties(w.parties(), "--private")
		w.backupDue = w.backupDue || w.auditor != nil // the auditor's copy continues the new network
	}
	if w.observer == nil {
		w.observer = w.outsider()
	}
}

// toggleObserver has the office admit the observer, or the newest party remove it.
func (w *world) toggleObserver([]string) {
	w.goPrivate(nil)
	key := decode[struct{ Origin string }](w.observer.run("identity")).Origin
	if w.facts[observerFact] == admitted {
		w.parties()[len(w.partners)].run("network", "observer", "remove", key)
		w.set(observerFact, "")
	} else {
		w.office.run("network", "observer", "admit", observerFact.id, key)
		w.set(observerFact, admitted)
	}
}

// runCheck runs an auditor's routine at the office. It must pass on an honest history.
func (w *world) runCheck([]string) {
	w.growTo(2) // a sole party has nobody to compare with
	w.office.run("check")
}

func (m *machine) observeObservers(got facts) {
	if m.w.observer == nil {
		return
	}
	out, err := m.try("network", "observer", "list")
	if hasReason(err, "public-network") { // a backup from before the conversion
		return
	}
	for _, o := range decodeLines[struct{ Lapsed bool }](must(out, err)) {
		got.put(observerFact, admitted)
		if o.Lapsed {
			got.put(observerFact, lapsed)
		}
	}
}

func (w *world) checkObserver() {
	private := decode[struct{ Private bool }](w.office.run("network", "show")).Private
	for _, m := range w.online() {
		address := decode[struct{ Listen []string }](m.run("status")).Listen[0]
		_, err := w.observer.try("diff", m.data, address)
		if private && w.facts[observerFact] != admitted {
			require(hasReason(err, "not-admitted"), "%s does not refuse the observer: %v", m.party, err)
		} else {
			require(err == nil || hasReason(err, "empty"), "%s does not serve the observer: %v", m.party, err)
		}
	}
}
