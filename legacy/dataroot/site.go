package dataroot

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/legacy/chainfile"
	"pyvnode/legacy/wire"
)

// SiteID returns the site ID: the first line of its file that is a UUID. If there is none, it
// reports a finding and returns the zero UUID.
func (r *Root) SiteID(found func(Finding)) uuid.UUID {
	raw, err := r.read(siteFile, maxSmallFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		found(missing(siteFile, "there is no site ID"))
		return uuid.UUID{}
	case err != nil:
		found(unreadable(siteFile, err))
		return uuid.UUID{}
	}
	for line := range strings.Lines(string(raw)) {
		text := strings.TrimSpace(line)
		if id, err := uuid.Parse(text); err == nil && len(text) == 36 {
			return id
		}
	}
	found(Finding{File: siteFile, Reason: BadSite, Detail: "no line contains a UUID"})
	return uuid.UUID{}
}

// KeyPair is a member of the key pool.
type KeyPair struct {
	Name    string // base name of its two files, without extension; random in the original
	Private *wire.PrivateKey
}

// Keys returns the readable key pairs. A pair without its public key file is still returned, since
// the public key can be derived.
func (r *Root) Keys(found func(Finding)) (keys []KeyPair) {
	bad := func(file, format string, args ...any) {
		found(Finding{File: file, Reason: BadKey, Detail: fmt.Sprintf(format, args...)})
	}
	names := func(dir, ext string) (ids []string) {
		for _, e := range r.list(dir, maxListed, found) {
			if id, ok := strings.CutSuffix(e.Name(), ext); ok {
				ids = append(ids, id)
			}
		}
		if len(ids) > MaxKeys {
			found(Finding{File: dir, Reason: TooMany, Detail: fmt.Sprintf("%d keys; only the first %d are read", len(ids), MaxKeys)})
			ids = ids[:MaxKeys]
		}
		return ids
	}
	public, private := names(publicDir, publicExt), names(privateDir, privateExt)
	for _, id := range public {
		if !slices.Contains(private, id) {
			found(missing(path.Join(privateDir, id+privateExt), "a public key has no matching private key"))
		}
	}
	for _, id := range private {
		file := path.Join(privateDir, id+privateExt)
		raw, err := r.read(file, wire.MaxKeyText)
		if err != nil {
			found(unreadable(file, err))
			continue
		}
		k, err := wire.ParsePrivateKey(string(raw))
		if err != nil {
			bad(file, "%v", err)
			continue
		}
		file = path.Join(publicDir, id+publicExt)
		raw, err = r.read(file, wire.MaxKeyText)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			found(missing(file, "a private key has no matching public key"))
		case err != nil:
			found(unreadable(file, err))
			continue
		default:
			if p, err := wire.ParsePublicKey(string(raw)); err != nil {
				bad(file, "%v", err)
				continue
			} else if p.ID() != k.ID() {
				bad(file, "public key %v does not match private key %v of the same name", p.ID(), k.ID())
				continue
			}
		}
		keys = append(keys, KeyPair{id, k})
	}
	return keys
}

// Hosts returns the replication hosts in the order in which they were added.
func (r *Root) Hosts(ctx context.Context, found func(Finding)) (hosts []string, err error) {
	f, size, err := r.open(hostsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		found(unreadable(hostsFile, err))
		return nil, nil
	}
	defer func() { _ = f.Close() }()
	if size > maxHostsFile {
		found(Finding{File: hostsFile, Reason: TooLarge, Detail: fmt.Sprintf("the file has %d bytes; only the first %d are read", size, maxHostsFile)})
		size = maxHostsFile
	}
	for frame, err := range chainfile.Scan(f, size, nil, r.effort) {
		if err == nil {
			err = context.Cause(ctx)
		}
		if err != nil {
			return hosts, fmt.Errorf("%s: %w", hostsFile, err)
		}
		note := func(reason Reason, detail string) {
			at := frame.Offset
			found(Finding{File: hostsFile, Offset: &at, Header: frame.Key, Reason: reason, Detail: detail})
		}
		switch host, err := hostOf(frame.Packed); {
		case frame.Err != nil && frame.Offset == 0:
			note(WrongHeader, frame.Err.Error())
		case frame.Err != nil:
			note(Damaged, frame.Err.Error())
		case frame.Deleted:
		case err != nil:
			note(BadHost, err.Error())
		case slices.Contains(hosts, host):
		case len(hosts) == maxHosts:
			note(TooMany, fmt.Sprintf("more than %d hosts", maxHosts))
		default:
			hosts = append(hosts, host)
		}
	}
	return hosts, nil
}

// hostKey is the payload field that holds the host in a host list record.
const hostKey = record.Text("host")

func hostOf(packed []byte) (string, error) {
	r, err := record.Parse(packed)
	if err != nil {
		return "", err
	}
	if payload := r.Payload(); payload != nil {
		v, _ := payload.Get(hostKey)
		if host, ok := v.(record.Text); ok && IsHost(string(host)) {
			return string(host), nil
		}
	}
	return "", errors.New("the payload has no valid host:port")
}
