package statements

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// rulesData is the data of the page "rules", which lists the rules for statement lines or edits one.
type rulesData struct {
	answerPage
	Locked  bool
	All     []classify.Rule
	Problem *problem.Problem

	Rule     *classify.Rule // the one being edited
	Number   int            // its number, or 0 for a new rule
	Position int            // the number that it is to have
	Matches  []model.ImportedLine
}

// NumberOf returns the number of the rule with an index.
func (*rulesData) NumberOf(i int) int { return i + 1 }

// Was identifies the stored rule, so that a form from before another change edits no other.
func (d *rulesData) Was() string {
	if d.Number < 1 || d.Number > len(d.All) {
		return ""
	}
	return fmt.Sprint(d.All[d.Number-1])
}

// SavedOrigin returns the origin that the rule has once it is saved. Only a starter rule for a kind of row
// stays one, so that saving any other lets it book lines.
func (d *rulesData) SavedOrigin() string {
	if d.Rule.Origin == classify.StarterRule && d.Rule.Kind != "" {
		return d.Rule.Origin
	}
	return ""
}

// RuleFields returns the fields that a rule can test.
func (*rulesData) RuleFields() []string { return classify.RuleFields }

// RowKinds returns the kinds that a rule can test.
func (*rulesData) RowKinds() []string {
	return slices.DeleteFunc(slices.Clone(bank.Kinds), func(kind string) bool { return kind == bank.KindNone })
}

// Shown returns the matches that the page lists.
func (d *rulesData) Shown() []model.ImportedLine {
	return d.Matches[:min(len(d.Matches), linesShown)]
}

// edited returns all rules with the edit applied.
func (d *rulesData) edited(keep bool) []classify.Rule {
	all := slices.Delete(slices.Clone(d.All), d.Number-1, d.Number)
	if keep {
		all = slices.Insert(all, min(max(d.Position, 1)-1, len(all)), *d.Rule)
	}
	return all
}

func (h *Handlers) loadRules(x *web.Exchange, data *rulesData) error {
	return h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		rules, err := t.Rules(x.Context(), data.Question(), nil)
		if err == nil {
			data.All = rules.All()
		}
		return err
	})
}

func (h *Handlers) showRules(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "rules")
	if err != nil {
		return err
	}
	data := &rulesData{answerPage: answerPage{b}, Locked: h.Vault.Locked()}
	if data.Locked {
		return x.ShowPage("rules", data)
	}
	if err := h.loadRules(x, data); err != nil {
		return err
	}

	switch n, err := strconv.Atoi(x.URL.Query().Get("rule")); {
	case err != nil || n < 0 || n > len(data.All):
	case n == 0:
		data.Rule = &classify.Rule{Way: classify.CameIn}
	default:
		data.Rule = &data.All[n-1]
		data.Number = n
		data.Position = n
		return h.tryRule(x, data)
	}
	return x.ShowPage("rules", data)
}

// tryRule shows a rule with the waiting lines that it matches.
func (h *Handlers) tryRule(x *web.Exchange, data *rulesData) error {
	var among []classify.Rule
	if data.Number > 0 {
		among = data.edited(true)
	}
	err := h.Treasuries.WithVault(x, func(t *treasury.Treasury) (err error) {
		data.Matches, err = t.TryRule(x.Context(), data.Question(), *data.Rule, among)
		return err
	})
	if err != nil {
		return showRuleError(x, data, err)
	}
	return x.ShowPage("rules", data)
}

func showRuleError(x *web.Exchange, data *rulesData, err error) error {
	if !bookpage.IsInputError(err) {
		return err
	}
	data.Problem = explain.Error(err)
	return x.ShowPageAs(http.StatusUnprocessableEntity, "rules", data)
}

// changeRules tries, saves or deletes one rule.
func (h *Handlers) changeRules(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "rules")
	if err != nil {
		return err
	}
	row := map[string]string{}
	for _, name := range classify.RuleHeadings {
		row[name] = vault.Clean(x.PostFormValue(name))
	}
	data := &rulesData{answerPage: answerPage{b}, Rule: new(classify.ParseRule(row))}
	data.Number, _ = strconv.Atoi(x.PostFormValue("number"))
	data.Position, _ = strconv.Atoi(x.PostFormValue("position"))
	if err := h.loadRules(x, data); err != nil {
		return err
	}
	if data.Number != 0 && (data.Was() == "" || data.Was() != x.PostFormValue("was")) {
		return web.BadRequest("open the rule again", "the rules have changed in the meantime")
	}

	switch do := x.PostFormValue("do"); {
	case do == "save" && data.Number == 0:
		if data.Problem, err = h.Treasuries.Decide(x, b, treasury.Decisions{BookQuestion: b.Question(), Rule: data.Rule}); err != nil {
			return err
		}
		if data.Problem != nil {
			return x.ShowPageAs(http.StatusUnprocessableEntity, "rules", data)
		}
		return x.Redirect(b.Path() + "/register?answered")
	case do == "save", do == "delete" && data.Number > 0:
		edit := treasury.RuleEdit{BookQuestion: b.Question(), Rules: data.edited(do == "save"), WithStarters: true, Deriver: new(vault.Deriver)}
		if *edit.Deriver, err = h.Treasuries.Deriver(); err != nil {
			return err
		}
		err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
			return bookops.EditRules.Do(x.Context(), h.Caller(x), t, edit)
		})
		if err != nil {
			return showRuleError(x, data, err)
		}
		return x.Redirect(b.Path() + "/import/rules")
	}
	return h.tryRule(x, data)
}
