package original

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/legacy"
	"pyvnode/legacy/chainfile"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records"
)

// ExportOptions configure [Export].
type ExportOptions struct {
	Dir   string          // the adapter directory
	Users *users.Accounts // if nil, no users are written
	// AdministratorsOnly omits all users except enabled administrators.
	AdministratorsOnly bool
	// Admin, if it has a name, is an administrator to add to the export. It replaces any user of
	// the same name.
	Admin Admin
	// SetAside also exports the records of private kinds that were set aside on import.
	SetAside bool

	// Problem is called for each item that is omitted. Progress receives the number of records
	// written.
	Problem  func(dataroot.Finding) error
	Progress func(records, total uint64)
}

// Admin holds the credentials of an administrator on an original server.
type Admin struct{ Name, Password string }

// LocksOutError reports that an export would leave the original server without an administrator.
// Once the server has any user, a client can no longer create the initial one.
type LocksOutError struct{ Users []string }

func (e *LocksOutError) Error() string {
	const few = 5
	var names []string
	for _, name := range e.Users[:min(few, len(e.Users))] {
		names = append(names, strconv.Quote(name))
	}
	if more := len(e.Users) - few; more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return "none of the users " + strings.Join(names, ", ") + " is an enabled administrator, so nobody could administer the original server; nothing was written"
}

// Exported summarises an export.
type Exported struct {
	Kinds map[string]uint64 `json:"kinds"` // records
	Users int               `json:"users"`
	// UsersLeftOut counts the users omitted because the original cannot check their password hash
	// or because only administrators were requested.
	UsersLeftOut int  `json:"users_left_out"`
	Site         bool `json:"site_id"`
	Keys         int  `json:"key_pairs"`
	Hosts        int  `json:"hosts"`
	Files        int  `json:"files"`
	LeftOut      int  `json:"files_left_out"`
	// NonASCII counts the records that the original server cannot verify; see [dataroot.HasNonASCII].
	NonASCII uint64 `json:"non_ascii,omitempty"`
}

// Export writes an original server's data directory with all of this node's records, in arrival
// order. The original cannot distinguish records with the same kind and header, so the export makes
// it serve the one that this node serves to original clients. If the result would have no
// administrator, Export returns a [*LocksOutError] before writing anything.
func Export(ctx context.Context, r *records.Reader, b *dataroot.Builder, o ExportOptions) (*Exported, error) {
	e := &exporter{ExportOptions: o, from: ledgerRecords{records.Distinct{Reader: r}}, to: b, sum: &Exported{Kinds: map[string]uint64{}}}
	if err := e.users(ctx); err != nil {
		return nil, err
	}
	kinds, err := e.from.Kinds(ctx)
	if err != nil {
		return nil, err
	}
	if e.total, err = records.Count(ctx, r, kinds...); err != nil {
		return nil, err
	}
	for _, kind := range kinds {
		if err := e.kind(ctx, kind); err != nil {
			return nil, fmt.Errorf("kind %q: %w", kind, err)
		}
	}
	if o.SetAside {
		if err := e.setAside(ctx); err != nil {
			return nil, err
		}
	}
	if err := e.site(ctx); err != nil {
		return nil, err
	}
	return e.sum, nil
}

type exporter struct {
	ExportOptions
	from  ledgerRecords
	to    *dataroot.Builder
	sum   *Exported
	done  uint64
	total uint64
	told  error // first error returned by Problem
}

// found reports an omitted item. An error from Problem is saved and returned later.
func (e *exporter) found(f dataroot.Finding) {
	if e.told == nil {
		e.told = e.Problem(f)
	}
}

func (e *exporter) settled(kind string, packed []byte) {
	e.sum.Kinds[kind]++
	if dataroot.HasNonASCII(packed) {
		e.sum.NonASCII++
	}
	if e.done++; e.Progress != nil {
		e.Progress(e.done, e.total)
	}
}

func (e *exporter) kind(ctx context.Context, kind string) (err error) {
	out, err := e.to.Chain(kind)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	headers := map[uuid.UUID]struct{}{}
	for r, err := range e.from.All(ctx, kind) {
		if err != nil {
			return err
		}
		_, again := headers[r.Header]
		if again { // the original serves the newest record with a header, so write the preferred one last
			if r, err = e.from.Get(ctx, kind, r.Header); err == nil {
				err = e.Problem(dataroot.Finding{File: "chain/" + kind, Kind: kind, Header: r.Header.String(), Reason: dataroot.Reason(records.LeftOut),
					Detail: "another record has the same header, and the original shows only one of them"})
			}
			if err != nil {
				return err
			}
		}
		headers[r.Header] = struct{}{}
		packed, err := legacy.ClientForm(r.ForCopy())
		if err == nil {
			err = out.Add(r.Header.String(), packed)
		}
		if err != nil {
			return err
		}
		if !again {
			e.settled(kind, packed)
		}
	}
	return nil
}

// setAside exports the records that Import set aside.
func (e *exporter) setAside(ctx context.Context) error {
	dir := filepath.Join(e.Dir, SetAsideDir)
	names, err := durable.Glob(dir, "*.pydb")
	if err != nil {
		return err
	}
	for _, name := range names {
		kind := filepath.Base(name[:len(name)-len(".pydb")])
		if err := e.copyChain(ctx, kind, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func (e *exporter) copyChain(ctx context.Context, kind, name string) (err error) {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	out, err := e.to.Chain(kind)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	for r, err := range chainfile.Read(f) {
		if err == nil {
			err = context.Cause(ctx)
		}
		if err == nil {
			err = out.Add(r.Key, r.Packed)
		}
		if err != nil {
			return err
		}
		e.settled(kind, r.Packed)
	}
	return nil
}

func (e *exporter) users(ctx context.Context) error {
	if e.Users == nil {
		return nil
	}
	exported, others, err := e.Users.Export(ctx)
	if err != nil {
		return err
	}
	var list []dataroot.User
	var ordinary []string
	admin := dataroot.User{Name: e.Admin.Name, Flags: dataroot.Administrator, Password: dataroot.NewSecret(e.Admin.Password)}
	initial, administered := false, admin.Name != ""
	for _, i := range exported {
		u := dataroot.User{Name: i.Name, Flags: uint8(i.Flags), Password: dataroot.Secret(i.Hash)}
		if u.Name == admin.Name {
			continue
		}
		if e.AdministratorsOnly && !u.Administers() {
			ordinary = append(ordinary, u.Name)
			continue
		}
		list = append(list, u)
		administered = administered || u.Administers()
		initial = initial || u.Flags&dataroot.Initial != 0
	}
	if !administered && len(list) > 0 {
		locked := &LocksOutError{}
		for _, u := range list {
			locked.Users = append(locked.Users, u.Name)
		}
		return locked
	}
	if admin.Name != "" {
		if !initial {
			admin.Flags |= dataroot.Initial
		}
		list = append([]dataroot.User{admin}, list...)
		others = slices.DeleteFunc(others, func(name string) bool { return name == admin.Name })
	}
	for _, name := range others {
		e.found(dataroot.Finding{File: "user " + name, Reason: dataroot.Reason(records.LeftOut),
			Detail: "the original server cannot check this password's hash; set a new password there"})
	}
	for _, name := range ordinary {
		e.found(dataroot.Finding{File: "user " + name, Reason: dataroot.Reason(records.LeftOut), Detail: "not an enabled administrator"})
	}
	e.sum.Users, e.sum.UsersLeftOut = len(list), len(others)+len(ordinary)
	return errors.Join(e.told, e.to.Users(list))
}

// site exports the content of the adapter directory, which is laid out like the original's.
func (e *exporter) site(ctx context.Context) error {
	root, err := dataroot.Open(e.Dir)
	if errors.Is(err, fs.ErrNotExist) || errors.As(err, new(*dataroot.NotDataRootError)) {
		return nil // the original protocol was never served
	}
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	if id := root.SiteID(func(f dataroot.Finding) {
		if f.Reason != dataroot.Missing { // the site ID is created at the first start
			e.found(f)
		}
	}); id != uuid.Nil {
		if err := e.to.SiteID(id); err != nil {
			return err
		}
		e.sum.Site = true
	}
	for _, k := range root.Keys(e.found) {
		if err := e.to.Key(k.Name, k.Private); err != nil {
			return err
		}
		e.sum.Keys++
	}
	hosts, err := legacy.Hosts(e.Dir)
	if err == nil {
		err = e.to.Hosts(hosts, time.Now())
	}
	if err != nil {
		return err
	}
	e.sum.Hosts = len(hosts)
	return e.files(ctx, root)
}

// files exports the user files.
func (e *exporter) files(ctx context.Context, root *dataroot.Root) error {
	names := map[string]string{} // user names by directory name
	if e.Users != nil {
		list, err := e.Users.Users(ctx)
		if err != nil {
			return err
		}
		for _, u := range list {
			names[legacy.UserDirectory(u.Name)] = u.Name
		}
	}
	found := func(f dataroot.Finding) {
		if f.Reason != dataroot.NotTaken {
			e.sum.LeftOut++
			e.found(f)
		}
	}
	for f, err := range root.Files(ctx, found) {
		if err != nil {
			return err
		}
		if legacy.IsUnfinished(f.Name) {
			continue
		}
		name, known := names[f.User]
		if !known {
			name = f.User
		}
		content, err := f.Open()
		if err != nil {
			found(dataroot.Finding{File: f.Path(), Reason: dataroot.BadFile, Detail: err.Error()})
			continue
		}
		err = errors.Join(e.to.File(name, f.Name, content), content.Close())
		if err != nil {
			return err
		}
		e.sum.Files++
	}
	return e.told
}
