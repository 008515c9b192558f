package sheet

import (
	"bufio"
	"encoding/xml"
	"fmt"
	"io"
)

// ErrXMLLimit reports an XML tag or text of more than 1 MiB, or elements nested too deeply.
var ErrXMLLimit = fmt.Errorf("an element exceeds the limits of %d MB, %d attributes and %d levels of nesting",
	maxPiece>>20, maxAttributes, maxDepth)

// XMLScanner reads XML tokens in constant memory. An [xml.Decoder] alone keeps all attributes of a
// tag and all open elements, however many there are.
type XMLScanner struct {
	decoder *xml.Decoder
	in      *io.LimitedReader
	depth   int
}

// NewXMLScanner returns a scanner of XML in UTF-8, whatever encoding the document declares.
func NewXMLScanner(in io.Reader) *XMLScanner {
	s := &XMLScanner{in: &io.LimitedReader{R: in}}
	s.decoder = xml.NewDecoder(bufio.NewReader(s.in))
	s.decoder.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	return s
}

// Token implements [xml.TokenReader].
func (s *XMLScanner) Token() (xml.Token, error) {
	s.in.N = maxPiece
	token, err := s.decoder.Token()
	switch t := token.(type) {
	case xml.StartElement:
		if s.depth++; s.depth > maxDepth || len(t.Attr) > maxAttributes {
			return nil, ErrXMLLimit
		}
	case xml.EndElement:
		s.depth--
	}
	if s.in.N == 0 {
		return nil, ErrXMLLimit
	}
	return token, err
}

// Line returns the line of the end of the last token, from 1.
func (s *XMLScanner) Line() int {
	line, _ := s.decoder.InputPos()
	return line
}

// skip reads up to the end of the element that has just begun.
func (s *XMLScanner) skip() error {
	for depth := s.depth; s.depth >= depth; {
		if _, err := s.Token(); err != nil {
			return err
		}
	}
	return nil
}

// attr returns an attribute of an element, in any namespace.
func attr(e *xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
