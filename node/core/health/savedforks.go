package health

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
)

const (
	// factsSuffix replaces evidenceSuffix in the name of the file that holds a fork's [forkFacts].
	factsSuffix = ".json"
	// maxFactsFile is the size limit of that file.
	maxFactsFile = 1 << 20
)

// forkFacts holds the facts that make a fork more serious than its evidence shows. They come from
// the node's own copy of the ledger, so a peer cannot verify them and they are not passed on.
type forkFacts struct {
	Alarms []string `json:"alarms"`
	// NotOnlyRevoked means that the evidence does more than revoke a key; see [audit.Fork.Revocation].
	NotOnlyRevoked bool `json:"not_only_revoked"`
}

// Save stores the dropped forks of the earlier network g in a node's data directory, so that they
// are reported with the same severity if the node's own copy of that ledger is lost.
func (d Dropped) Save(data string, g *ledger.Genesis) error {
	for _, f := range d.Forks {
		facts, err := json.Marshal(forkFacts{Alarms: f.Alarms, NotOnlyRevoked: !f.Revocation})
		if err != nil {
			return fmt.Errorf("encode the facts of a fork: %w", err)
		}

		// The facts come first, so that a crash cannot leave evidence that looks less serious.
		if err := writeEvidence(factsPath(evidencePath(data, g, f.Origin.String())), facts); err != nil {
			return err
		}
		if _, err := SaveFork(data, g, f.Proof); err != nil {
			return err
		}
	}
	return nil
}

// addSavedFacts adds to f the facts that [Dropped.Save] stored beside its evidence file, if any.
func addSavedFacts(f *audit.Fork, evidenceFile string) error {
	path := factsPath(evidenceFile)
	raw, err := durable.ReadFile(path, maxFactsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the facts of the fork: %w", err)
	}

	var facts forkFacts
	if err := json.Unmarshal(raw, &facts); err != nil {
		return &durable.DamageError{Path: path, Detail: "it does not describe a fork"}
	}
	f.Alarms = append(f.Alarms, facts.Alarms...)
	f.Revocation = f.Revocation && !facts.NotOnlyRevoked
	return nil
}

func factsPath(evidenceFile string) string {
	return strings.TrimSuffix(evidenceFile, evidenceSuffix) + factsSuffix
}
