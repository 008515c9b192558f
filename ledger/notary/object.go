package notary

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/ledger"
)

// Header is the first line of an object.
type Header struct {
	Owner ledger.Origin // the key that added the file
	Salt  ledger.Hash
	Name  string // for display; never a path
}

// String returns the line without its newline.
func (h Header) String() string {
	return fmt.Sprintf("%s %v %v %s", version, h.Owner, h.Salt, h.Name)
}

// Line returns the bytes that precede the content in an object.
func (h Header) Line() []byte { return []byte(h.String() + "\n") }

// CheckName validates a file's name. Its errors do not quote the name, which may be personal data.
func CheckName(name string) error {
	switch {
	case name == "":
		return errors.New("the name is empty")
	case len(name) > MaxName:
		return fmt.Errorf("the name has %d bytes, and the limit is %d", len(name), MaxName)
	case !utf8.ValidString(name):
		return errors.New("the name is not UTF-8")
	case strings.ContainsFunc(name, unicode.IsControl):
		return errors.New("the name has a control character")
	}
	return nil
}

// ParseHeader is the inverse of [Header.String]. It accepts only the canonical form.
func ParseHeader(line string) (Header, error) {
	fields := strings.SplitN(line, " ", 4)
	if len(line) >= MaxHeader || len(fields) != 4 || fields[0] != version {
		return Header{}, fmt.Errorf("the file's header is not %q", version+" OWNER SALT NAME")
	}

	owner, err := ledger.ParseOrigin(fields[1])
	if err != nil {
		return Header{}, fmt.Errorf("the file's owner: %w", err)
	}
	salt, err := ledger.ParseHash(fields[2])
	if err != nil {
		return Header{}, fmt.Errorf("the file's salt: %w", err)
	}
	if err := CheckName(fields[3]); err != nil {
		return Header{}, err
	}

	h := Header{Owner: owner, Salt: salt, Name: fields[3]}
	if h.String() != line {
		return Header{}, errors.New("the file's header is not in canonical form")
	}
	return h, nil
}

// ReadHeader returns the header of an object.
func ReadHeader(object io.ReaderAt) (Header, error) {
	start := make([]byte, MaxHeader)
	n, err := object.ReadAt(start, 0)
	if err != nil && err != io.EOF {
		return Header{}, fmt.Errorf("read the file's header: %w", err)
	}

	line, _, found := bytes.Cut(start[:n], []byte("\n"))
	if !found {
		return Header{}, errors.New("the file has no header line")
	}
	return ParseHeader(string(line))
}
