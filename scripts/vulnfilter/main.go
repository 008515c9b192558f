// Vulnfilter reads the output of "govulncheck -format json", and fails if the code calls a
// vulnerable function. It adds a list of exceptions, which govulncheck lacks.
//
//	govulncheck -format json ./... | go run ./scripts/vulnfilter
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
)

// exceptions holds the reason for accepting each vulnerability that has no fix. SECURITY.md has the
// full assessments. An exception ends when a fix is released.
var exceptions = map[string]string{
	"GO-2024-3218": "the DHT only discovers additional peers, and holds no ledger data",
}

// finding is the part of govulncheck's finding that we use.
type finding struct {
	ID           string `json:"osv"`
	FixedVersion string `json:"fixed_version"`

	// Trace starts at the vulnerable code. It names a function only if our code can call it.
	Trace []struct{ Module, Function string }
}

func main() {
	if err := run(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run prints the accepted vulnerabilities, and returns the others as an error.
func run(in io.Reader, out io.Writer) error {
	called, err := readCalled(in)
	if err != nil {
		return fmt.Errorf("read govulncheck's report: %w", err)
	}

	var errs []error
	for _, id := range slices.Sorted(maps.Keys(called)) {
		f := called[id]
		if reason, ok := exceptions[id]; ok && f.FixedVersion == "" {
			fmt.Fprintf(out, "%s is accepted: %s\n", id, reason)
			continue
		}
		fixed := cmp.Or(f.FixedVersion, "no version yet")
		errs = append(errs, fmt.Errorf("%s is vulnerable, fixed in %s: https://pkg.go.dev/vuln/%s", f.Trace[0].Module, fixed, id))
	}
	return errors.Join(errs...)
}

// readCalled returns the vulnerabilities that our code can reach, by ID.
func readCalled(in io.Reader) (map[string]finding, error) {
	called := map[string]finding{}
	dec := json.NewDecoder(in)
	for n := 0; ; n++ {
		var message struct{ Finding finding }
		err := dec.Decode(&message)
		if err == io.EOF && n > 0 { // even a clean scan reports its configuration
			return called, nil
		}
		if err != nil {
			return nil, err
		}
		if f := message.Finding; len(f.Trace) > 0 && f.Trace[0].Function != "" {
			called[f.ID] = f
		}
	}
}
