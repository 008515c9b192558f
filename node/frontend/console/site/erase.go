package site

import (
	"cmp"

	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

// Compartments returns the index of the vault's compartments.
func (s *Site) Compartments(x *web.Exchange) (privacy.Index, error) {
	return s.apps.Compartments(x.Context(), s.Elections(x), s.Books(x))
}

// VaultApps returns the applications that use the vault.
func (s *Site) VaultApps() privacy.Apps { return s.apps.InVault }

// Erase shows step with what an erasure removes and what remains. Once the user has confirmed that, it
// runs op and redirects to next.
func (s *Site) Erase(x *web.Exchange, op serviceops.Eraser, r privacy.Request, step Step, next string) (err error) {
	r.Stores, r.DryRun = s.node.PersonalStores(), !IsConfirmed(x)
	r.AcceptRisk = IsConfirmed(x) // the page shows the warnings, and needs a tick
	if r.Index, err = s.Compartments(x); err != nil {
		return err
	}
	var report privacy.Report
	err = s.Vault.Use(func(open *vault.Vault) (err error) {
		report, err = op.Run(x.Context(), s.Caller(x), open, serviceops.Erasure{Request: r, Mail: s.mail})
		return err
	})
	if err != nil {
		return err
	}
	if !r.DryRun {
		return x.Redirect(next)
	}

	if len(r.IDs) == 0 {
		c := r.Index.Of(r.Tag)
		step.Who = c.Title
		step.Changes = describeErasure(x, c.Kind, report)
	}
	step.Remaining = report.Remaining
	step.Notes = append(step.Notes, report.Warnings...)
	step.Risk = cmp.Or(step.Risk, x.Text("step.erase-risk"))
	return ShowStep(x, step)
}

func describeErasure(x *web.Exchange, kind privacy.Kind, r privacy.Report) (lines []string) {
	people := "step.erases-members"
	if kind == privacy.Book {
		people = "step.erases-donors"
	}
	lines = append(lines, x.Text(people, "Count", r.People))
	if r.Receipts > 0 {
		lines = append(lines, x.Text("step.erases-receipts", "Count", r.Receipts))
	}
	if r.Notes > 0 {
		lines = append(lines, x.Text("step.erases-notes", "Count", r.Notes))
	}
	return append(lines, x.Text("step.erases-rest"))
}

// PersonalStores returns the node's files and directories that hold personal data.
func (s *Site) PersonalStores() []privacy.Store { return s.node.PersonalStores() }
