package proof

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
)

// Limits on the sightings of one receipt.
const (
	// MaxSightings is the maximum number of sightings.
	MaxSightings = 100
	// MaxSightingsJSON is the maximum size of their JSON in bytes. It leaves room for indentation.
	MaxSightingsJSON = 2 << 20
)

// Sighting proves that a cosigner had an entry when it signed a header of its own log. That header
// cites the entry, or a later entry of the same log, and carries the cosigner's clock.
//
// The entries of a sighting need no records.
type Sighting struct {
	// Citing is the cosigner's entry.
	Citing *ledger.Entry
	// Cited is the later entry that Citing cites. It is nil if Citing cites the sighted entry itself.
	Cited *ledger.Entry
	// Path is the inclusion proof of the sighted entry in the root of Cited.
	Path []ledger.Hash
}

// Verify returns nil if s is a sighting of e, an entry of the network g.
func (s *Sighting) Verify(g *ledger.Genesis, e *ledger.Entry) error {
	if by := s.Citing.Header.Origin; !slices.Contains(g.Cosigners, by) {
		return fmt.Errorf("%v is not a cosigner", by)
	}
	if err := checkSignedHeader(g, s.Citing); err != nil {
		return fmt.Errorf("citing entry: %w", err)
	}

	cited := e
	if s.Cited != nil {
		cited = s.Cited
	}
	isCited := func(c ledger.Citation) bool {
		return c.Origin == e.Header.Origin && c.Seq == cited.Header.Seq && c.Hash == cited.Hash
	}
	if cited.Header.Origin != e.Header.Origin || !slices.ContainsFunc(s.Citing.Header.Seen, isCited) {
		return errors.New("the citing entry does not cite this entry of the writer's log")
	}

	if s.Cited == nil {
		if len(s.Path) > 0 {
			return errors.New("it has a path, but no cited entry")
		}
		return nil
	}
	if err := checkSignedHeader(g, cited); err != nil {
		return fmt.Errorf("cited entry: %w", err)
	}
	inclusion := Inclusion{Leaf: e.Hash, Path: s.Path}
	return inclusion.Verify(e.Header.Seq, cited.Header.Seq, cited.Header.Root)
}

// MarshalJSON encodes s as an element of a JSON receipt's member "seen". It has no readable time or
// name, because a verifier that predates sightings would accept a false one.
func (s Sighting) MarshalJSON() ([]byte, error) {
	var out struct {
		Citing []byte   `json:"citing"`
		Cited  []byte   `json:"cited,omitempty"`
		Path   [][]byte `json:"path,omitempty"`
	}
	out.Citing = leafOf(s.Citing)
	if s.Cited != nil {
		out.Cited = leafOf(s.Cited)
	}
	for _, hash := range s.Path {
		out.Path = append(out.Path, hash[:])
	}
	return json.Marshal(out)
}

// parseSightings parses the member "seen" of a JSON receipt. It checks only syntax and limits. The
// result is nil only if raw is empty or null.
func parseSightings(raw []byte) ([]Sighting, error) {
	if len(raw) == 0 {
		return nil, nil
	}
	if len(raw) > MaxSightingsJSON {
		return nil, fmt.Errorf("the sightings have more than %d bytes", MaxSightingsJSON)
	}

	// A struct would match member names in any case, which the other verifiers do not. Values stay
	// raw, so that only the last of a repeated member is decoded.
	var objects []map[string]json.RawMessage
	if err := json.Unmarshal(raw, &objects); err != nil {
		return nil, errors.New("the sightings are not a list of JSON objects")
	}
	if objects == nil {
		return nil, nil
	}
	if len(objects) > MaxSightings {
		return nil, fmt.Errorf("it has more than %d sightings", MaxSightings)
	}

	sightings := make([]Sighting, len(objects))
	for i, members := range objects {
		var err error
		if sightings[i], err = parseSighting(members); err != nil {
			return nil, fmt.Errorf("sighting %d: %w", i+1, err)
		}
	}
	return sightings, nil
}

func parseSighting(members map[string]json.RawMessage) (s Sighting, err error) {
	for name, value := range members {
		switch name {
		case "citing":
			s.Citing, err = parseLeaf(value)
		case "cited":
			s.Cited, err = parseLeaf(value)
		case "path":
			s.Path, err = parsePath(value)
		default:
			err = errors.New("unknown member")
		}
		if err != nil {
			return s, fmt.Errorf("%.20q: %w", name, err)
		}
	}
	if s.Citing == nil {
		return s, errors.New("it has no citing entry")
	}
	return s, nil
}

// parseLeaf parses a JSON value that holds header ‖ signature in base64.
func parseLeaf(value json.RawMessage) (*ledger.Entry, error) {
	leaf, err := parseBytes(value)
	if err != nil {
		return nil, err
	}
	end := len(leaf) - ed25519.SignatureSize
	if end < 0 {
		return nil, errors.New("too short for a header and its signature")
	}
	return ledger.DecodeStatement(leaf[:end], [ed25519.SignatureSize]byte(leaf[end:]))
}

// parsePath parses a JSON value that holds a list of hashes in base64.
func parsePath(value json.RawMessage) ([]ledger.Hash, error) {
	var list []json.RawMessage
	if json.Unmarshal(value, &list) != nil || list == nil || len(list) > MaxPath {
		return nil, fmt.Errorf("not a list of at most %d hashes", MaxPath)
	}

	var path []ledger.Hash
	for _, element := range list {
		hash, err := parseBytes(element)
		if err != nil {
			return nil, err
		}
		if len(hash) != ledger.HashSize {
			return nil, fmt.Errorf("a hash has %d bytes", len(hash))
		}
		path = append(path, ledger.Hash(hash))
	}
	return path, nil
}

// parseBytes parses a JSON value that holds canonical base64.
func parseBytes(value json.RawMessage) ([]byte, error) {
	var text *string
	if json.Unmarshal(value, &text) != nil || text == nil {
		return nil, errors.New("not a string")
	}
	return decodeBase64(*text)
}

// decodeBase64 decodes base64, and rejects every encoding but the canonical one.
func decodeBase64(text string) ([]byte, error) {
	raw, err := base64.StdEncoding.DecodeString(text)
	if err != nil || base64.StdEncoding.EncodeToString(raw) != text {
		return nil, errors.New("invalid base64")
	}
	return raw, nil
}
