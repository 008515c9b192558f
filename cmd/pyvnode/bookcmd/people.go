package bookcmd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
)

// privateData holds the flags for a record's people and documents, which are stored in the vault.
type privateData struct {
	key              cli.KeySource
	donor, recipient string
	named            bool
	papers, receipts []string
}

const aboutPeople = `

The name stays in this node's vault, and the ledger gets a new random ID each time. Give - to read the name from a
prompt or standard input, because other users of the machine can see arguments. For a person already stored for this
book, give their name or the ID of a vault entry.`

// addPerson adds the flag for a donor, recipient or other party, and the related flags.
func (b *privateData) addPerson(cmd *cobra.Command, who string) {
	words := map[string]string{"with": "other party, such as a creditor"}
	cmd.Flags().StringVar(map[string]*string{"donor": &b.donor, "recipient": &b.recipient, "with": &b.recipient}[who], who, "", "name of the "+cmp.Or(words[who], who)+", for the vault; - asks for it")
	flags := cmd.Flags()
	if flags.Lookup("named") != nil {
		return
	}
	flags.BoolVar(&b.named, "named", false, "publish the name permanently, and store nothing in the vault")
	flags.StringArrayVar(&b.papers, "paper", nil, "document of which the vault stores only the name and SHA-256; repeat for more")
	flags.StringArrayVar(&b.receipts, "receipt", nil, "photo or PDF to attach, which the vault stores; repeat for more")
	b.key.AddFlags(flags)
}

// name returns given, or prompts for a name if given is "-". An empty answer is an error.
func (b *privateData) name(ctx context.Context, a *cli.App, given, word string) (name string, err error) {
	switch {
	case given != "-":
		return given, nil
	case terminal.IsTerminal(a.Stdin):
		name, err = a.AskShown(ctx, word+": ")
	default:
		name, err = terminal.ReadLine(a.Stdin)
	}
	if errors.Is(err, io.EOF) || (err == nil && vault.Clean(name) == "") {
		return "", terminal.UsageError("no name of the "+word+" was given", "it is the first line of standard input")
	}
	return name, err
}

// canOpenVault reports whether there is a vault, and the user has given its key or can be asked for it.
func (b *privateData) canOpenVault(a *cli.App) bool {
	canGetKey := b.hasKey() || terminal.IsTerminal(a.Stdin)
	return canGetKey && a.Config.DataError() == nil && vault.Exists(a.Config.Data())
}

func (b *privateData) hasKey() bool { return b.key.File != "" || b.key.Passphrase.File != "" }

// usesOtherNames reports whether an act needs the private name of something that it settles: for the
// approver, or to keep that name out of its public text.
func (b *privateData) usesOtherNames(act *books.BookAct) bool {
	checksRef := b.hasKey() && act.Post != nil && act.Post.Ref != "" && act.Post.Settles != ""
	return checksRef || treasury.ProposesDebtPayment(act) || treasury.DescribesOtherRecord(act)
}

// read returns the data to store in the vault, or nil if there is none. With --named, names go into
// the record instead.
func (b *privateData) read(ctx context.Context, a *cli.App, act *books.BookAct) (*treasury.Private, error) {
	if b.donor == "" && b.recipient == "" && len(b.papers)+len(b.receipts) == 0 {
		if b.usesOtherNames(act) && b.canOpenVault(a) {
			return &treasury.Private{}, nil
		}
		return nil, nil
	}
	if err := cli.CheckOneStdin(b.donor, b.recipient, b.key.Passphrase.File); err != nil {
		return nil, err
	}
	of, donor, recipient := &treasury.Private{}, new(string), new(string)
	switch {
	case act.Pledge != nil:
		donor = &act.Pledge.Donor
	case act.Post != nil:
		donor, recipient = &act.Post.Donor, &act.Post.Recipient
	case act.Propose != nil:
		recipient = &act.Propose.Recipient
	}
	for _, one := range []struct {
		given, word string
		public      *string
		private     **vault.Person
	}{{b.donor, "donor", donor, &of.Donor}, {b.recipient, "recipient", recipient, &of.Recipient}} {
		name, err := b.name(ctx, a, one.given, one.word)
		switch {
		case err != nil:
			return nil, err
		case name == "":
		case b.named:
			*one.public = vault.Clean(name)
		default:
			*one.private = &vault.Person{Name: vault.Clean(name)}
		}
	}
	for _, file := range b.papers {
		paper, err := readPaper(file)
		if err != nil {
			return nil, err
		}
		of.Papers = append(of.Papers, paper)
	}
	if len(b.receipts) > 0 && act.Pledge != nil {
		return nil, terminal.UsageError("a pledge cannot have a receipt", "attach it to the donation")
	}
	var err error
	if of.Receipts, err = readReceipts(b.receipts); err != nil {
		return nil, err
	}
	if of.Donor == nil && of.Recipient == nil && len(of.Papers)+len(of.Receipts) == 0 {
		return nil, nil
	}
	return of, nil
}

// readPaper returns the vault entry for a document: its file name, with its SHA-256 as the number.
func readPaper(file string) (p vault.Person, err error) {
	h := sha256.New()
	err = terminal.WithFile(file, func(f *os.File) error {
		_, err := io.Copy(h, f)
		return err
	})
	return vault.Person{Name: vault.Clean(filepath.Base(file)), Number: hex.EncodeToString(h.Sum(nil))}, err
}
