package bookops

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
)

// Inputs of the operations on tax claims.
type (
	// ClaimQuestion selects the gifts of a period under a tax scheme.
	ClaimQuestion struct {
		Book string `json:"book,omitempty"`
		books.Period
		Scheme string           `json:"scheme"` // a built-in one, such as gift-aid
		Custom *taxclaim.Scheme `json:"-"`      // replaces Scheme
	}
	// SentClaim is a claim to record, with the digest that it had when it was shown.
	SentClaim struct {
		ClaimQuestion
		Digest string `json:"digest"`
	}
	// ClaimNumber names a recorded claim.
	ClaimNumber struct {
		Book   string `json:"book"`
		Number int    `json:"number"`
	}
	// ClaimNames confirms donors' names and houses, by the reference of a gift.
	ClaimNames struct {
		Book  string                      `json:"book,omitempty"`
		Names map[string]donors.ClaimName `json:"names"`
	}
)

// The operations on tax claims.
var (
	// TaxClaim changes nothing. Its route is a POST so that read-only tokens get no names.
	TaxClaim = onClaims(operations.Spec{
		Effect: operations.Exports, Journal: "book tax-claim", Needs: users.Treasurer, Route: "POST /books/{book}/tax-claims/draft",
		Summary: "The next tax claim, the donors to confirm, and the recorded claims. It has names, so the vault must be unlocked.",
	}, draftClaim)
	RecordClaim = onClaims(operations.Changing("tax claim recorded", users.Treasurer).
			InAPI("POST /books/{book}/tax-claims", "Record the claim with this digest, before you send it. Later claims leave its gifts out."),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in SentClaim) (taxclaim.RecordedClaim, error) {
			draft, err := draftClaim(ctx, c, t, in.ClaimQuestion)
			if err != nil {
				return taxclaim.RecordedClaim{}, err
			}
			return taxclaim.Record(ctx, bookvault.NewStore(t.Vault), draft, in.Digest)
		})
	// ClaimFile is like TaxClaim, for a claim that the caller writes to a file.
	ClaimFile = operations.Define(&Table, operations.Changing("tax claim written", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in ClaimQuestion) (*taxclaim.ClaimDraft, error) {
			draft, err := draftClaim(ctx, c, t, in)
			if err != nil {
				return nil, err
			}
			return draft, taxclaim.NoteWritten(ctx, bookvault.NewStore(t.Vault), draft)
		})
	MarkClaimSent = onClaims(operations.Changing("tax claim recorded", users.Treasurer).
			InAPI("POST /books/{book}/tax-claims/{number}/sent", "Record that the file of the unmarked claim was sent, with the gifts that it had."),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in ClaimNumber) (taxclaim.RecordedClaim, error) {
			c.On = in.Book
			return taxclaim.MarkSent(ctx, t.Books, bookvault.NewStore(t.Vault), books.BookQuestion{Book: in.Book}, in.Number)
		})
	WithdrawClaim = onClaims(operations.Changing("tax claim withdrawn", users.Treasurer).
			InAPI("DELETE /books/{book}/tax-claims/{number}", "Withdraw a recorded claim, so that its gifts can be claimed again."),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in ClaimNumber) (taxclaim.RecordedClaim, error) {
			c.On = in.Book
			return taxclaim.Withdraw(ctx, t.Books, bookvault.NewStore(t.Vault), books.BookQuestion{Book: in.Book}, in.Number)
		})
	ConfirmClaimNames = onClaims(operations.Changing("book donors", users.Treasurer).
				InAPI("POST /books/{book}/tax-names", "Confirm donors' names and houses for tax claims, by the reference of a gift."),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in ClaimNames) (ClaimNames, error) {
			c.On = in.Book
			return in, donors.ConfirmNames(ctx, t.Books, bookvault.NewStore(t.Vault), books.BookQuestion{Book: in.Book}, in.Names)
		})
)

func draftClaim(ctx context.Context, c *operations.Call, t *treasury.Treasury, in ClaimQuestion) (_ *taxclaim.ClaimDraft, err error) {
	c.On = in.Book
	if in.Custom == nil {
		if in.Custom, err = taxclaim.SchemeNamed(in.Scheme); err != nil {
			return nil, err
		}
	}
	return taxclaim.Draft(ctx, t.Books, bookvault.NewReader(t.Vault), books.BookQuestion{Book: in.Book}, in.Period, in.Custom, c.Progress)
}

// onClaims adds an operation on the treasury, and its route, which uses the console's vault.
func onClaims[In, Out any](
	s operations.Spec, do func(context.Context, *operations.Call, *treasury.Treasury, In) (Out, error),
) operations.Operation[*treasury.Treasury, In, Out] {
	operations.Define(&Table, s, func(ctx context.Context, c *operations.Call, b books.Books, in In) (out Out, err error) {
		err = c.Vault.Use(func(v *vault.Vault) (err error) {
			out, err = do(ctx, c, &treasury.Treasury{Books: b, Vault: v}, in)
			return err
		})
		return out, err
	})
	return operations.Define(&Table, s.InAPI("", ""), do)
}
