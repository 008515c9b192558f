package rootcmd

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
	"pyvnode/node/frontend/web/public"
)

// build describes this binary.
type build struct {
	Version     string `json:"version"`
	Revision    string `json:"revision,omitempty"`
	Modified    bool   `json:"modified,omitempty"` // built with uncommitted changes
	Go          string `json:"go"`
	Platform    string `json:"platform"`
	StoreFormat int    `json:"store_format"`
	BallotRules int    `json:"ballot_rules"` // newest supported version
	Verifier    string `json:"verifier"`     // SHA-256 of the page that checks receipts

	RecountPage string `json:"recount_page,omitempty"` // SHA-256; empty if this build lacks the page
}

func thisBuild(a *cli.App) build {
	b := build{
		Version:     a.Version,
		Revision:    a.Revision,
		Go:          runtime.Version(),
		Platform:    runtime.GOOS + "/" + runtime.GOARCH,
		StoreFormat: store.NewestFormat,
		BallotRules: election.ProofRulesVersion,
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Revision = cmp.Or(b.Revision, s.Value)
		case "vcs.modified":
			b.Modified = s.Value == "true"
		}
	}
	return b
}

func newVersionCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version of this program",
		Long: `Prints the version, the source commit, the newest supported ledger format and ballot rules, and the
SHA-256 of verify.html and recount.html (see "pyvnode receipt page"). "pyvnode --version" does the same.`,
		Example: `  pyvnode version --format json`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(*cobra.Command, []string) error {
			b := thisBuild(a)
			b.Verifier = fmt.Sprintf("%x", sha256.Sum256(public.Verifier()))
			if hash := public.RecountPageHash(); !hash.IsZero() {
				b.RecountPage = hash.String()
			}
			revision := b.Revision
			if revision == "" {
				revision = "unknown"
			}
			if b.Modified {
				revision += " (modified)"
			}
			return a.Show(b,
				[2]string{"pyvnode", b.Version},
				[2]string{"revision", revision},
				[2]string{"go", b.Go + " " + b.Platform},
				[2]string{"store format", fmt.Sprint(b.StoreFormat)},
				[2]string{"ballot rules", fmt.Sprint(b.BallotRules)},
				[2]string{public.VerifierName, b.Verifier},
				[2]string{public.RecountPageName, cmp.Or(b.RecountPage, "not included: "+public.RecountPageHint)},
			)
		},
	}
}
