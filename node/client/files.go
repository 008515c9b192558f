package client

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"pyvnode/ledger/notary"
)

// File is a notarised file, or the document of a private record, as one node knows it.
type File struct {
	ID string `json:"id"`
	// Name is empty unless the node has the bytes. It is untrusted text, and must not be used as a path.
	Name string `json:"name,omitempty"`
	// Size is that of the content, in bytes. While Name is empty, it can be up to 254 too high.
	Size int64 `json:"size"`
	// State is here, unconfirmed, waiting, undelivered, missing, damaged, to-erase, kept, erased, withdrawn, not-recorded or unknown.
	State string `json:"state"`

	// The other fields are empty if the file is not recorded.
	Ref        string      `json:"ref,omitempty"`  // the record's place, as NETWORK/ORIGIN/SEQ
	Added      time.Time   `json:"added,omitzero"` // by the owner's clock
	Owner      FileParty   `json:"owner,omitzero"`
	Recipients []FileParty `json:"recipients"`

	// Only a private record has these fields. ID is then its content ID.
	Kind string `json:"kind,omitempty"`
	Key  string `json:"key,omitempty"` // if it was put with replaces

	Warnings []string `json:"warnings,omitempty"` // only after an upload or a share
}

// FileParty is the owner or a recipient of a file, with its confirmed claims. Nothing proves that a
// party still has a file, or kept no copy.
type FileParty struct {
	Origin   string    `json:"origin"` // its current peer ID
	Party    string    `json:"party"`  // its name, or else its peer ID
	Own      bool      `json:"own,omitempty"`
	Received time.Time `json:"says_received,omitzero"`
	Erased   time.Time `json:"says_erased,omitzero"`
	Kept     time.Time `json:"says_kept,omitzero"`  // it declines to erase the file; Erased is then zero
	CutOff   bool      `json:"cut_off,omitempty"`   // it cannot answer: its key has left the network or is frozen
	Observer bool      `json:"observer,omitempty"`  // it cannot answer, because it only copies the ledger
	SharedBy string    `json:"shared_by,omitempty"` // the holder that has added it as a recipient later
}

// FilePage is a page of files, newest first.
type FilePage struct {
	Rows []File `json:"rows"`
	Next string `json:"next,omitempty"` // the cursor of the next page; empty at the end
}

// FileErasure is the result of erasing a file from one node.
type FileErasure struct {
	File      File     `json:"file"`
	Remaining []string `json:"remaining"` // a sentence for each trace that is left
}

// Upload describes a file to add.
type Upload struct {
	Name string
	To   []string // names or peer IDs of parties, or "all"; without any, the file is only notarised
	// Salt, if set, is 32 random bytes in hex. Repeating an upload with the same salt, name, recipients
	// and content gives the same ID, and no second record. Keep it as secret as the file.
	Salt string
	// Size is the length of the content, or 0 if it is unknown. With it, a file over a limit is refused
	// before it is sent. If the content has another length, the upload fails and adds nothing.
	Size int64
	// AllowEmpty accepts empty content, which is otherwise refused.
	AllowEmpty bool
}

// AddFile streams content to the node, which notarises it. It does not wait for confirmation, and never
// retries. The file methods need a token with the role "files".
func (c *Client) AddFile(ctx context.Context, u Upload, content io.Reader) (*File, error) {
	query := url.Values{"name": {u.Name}, "recipient": u.To}
	if u.Salt != "" {
		query.Set("salt", u.Salt)
	}
	if u.AllowEmpty {
		query.Set("allow-empty", "true")
	}
	return c.sendFile(ctx, http.MethodPost, "/files?"+query.Encode(), content, u.Size)
}

// ImportFile gives the node a saved copy of a file that it lacks. The node checks the copy against the ledger.
// For a private record, content is nil, because the receipt has the document.
func (c *Client) ImportFile(ctx context.Context, r *Receipt, content io.Reader) (*File, error) {
	if content == nil {
		content = base64.NewDecoder(base64.StdEncoding, strings.NewReader(r.Content))
	}
	id, err := notary.FileOf([]byte(r.Text), r.File)
	if err != nil {
		return nil, err
	}
	return c.sendFile(ctx, http.MethodPut, filePath(id.String())+"/content?header="+url.QueryEscape(r.File), content, 0)
}

// sendFile streams content of a size, which is 0 if it is unknown.
func (c *Client) sendFile(ctx context.Context, method, path string, content io.Reader, size int64) (*File, error) {
	if size > 0 {
		content = &sizedReader{content: content, left: size}
	}
	request, err := http.NewRequestWithContext(ctx, method, c.api+path, io.NopCloser(content))
	if err != nil {
		return nil, err
	}
	request.ContentLength = max(size, 0)
	request.Header.Set("Content-Type", "application/octet-stream")
	request.Header.Set("Expect", "100-continue")

	response, err := c.stream(request)
	if errors.Is(err, errWrongSize) { // not a transport error, which would invite a retry
		return nil, fmt.Errorf("%w, which is %d bytes", errWrongSize, size)
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()

	f := new(File)
	if err := decodeResponse(ctx, response, f); err != nil {
		return nil, err
	}
	return f, nil
}

var errWrongSize = errors.New("the content's length differs from Upload.Size")

// sizedReader withholds the last bytes of an upload until it has seen the content end there. A node
// records a file as soon as it has Content-Length bytes, and net/http notices a surplus only later.
type sizedReader struct {
	content io.Reader
	left    int64 // bytes that the content must still have
}

func (r *sizedReader) Read(p []byte) (int, error) {
	if r.left == 0 {
		return 0, io.EOF
	}

	n, err := r.content.Read(p[:min(int64(len(p)), r.left)])
	r.left -= int64(n)
	if r.left == 0 && err == nil {
		err = r.checkEnd()
	}

	ended := errors.Is(err, io.EOF)
	switch {
	case ended && r.left > 0:
		return 0, errWrongSize
	case ended || err == nil:
		return n, err
	}
	return 0, err
}

// checkEnd returns io.EOF if the content has no more bytes, and another error otherwise.
func (r *sizedReader) checkEnd() error {
	if _, err := io.ReadFull(r.content, make([]byte, 1)); err != nil {
		return err
	}
	return errWrongSize
}

// DownloadFile streams a file's content to w. The node verifies its copy before it sends any of it. To
// check the bytes without trusting the node, use [Client.FileReceipt] and [VerifyFile].
func (c *Client) DownloadFile(ctx context.Context, id string, w io.Writer) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.api+filePath(id)+"/content", nil)
	if err != nil {
		return err
	}
	response, err := c.stream(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode != http.StatusOK {
		return decodeResponse(ctx, response, nil)
	}
	if _, err := io.Copy(w, response.Body); err != nil {
		return fmt.Errorf("download the file: %w", err)
	}
	return nil
}

// stream sends a request that only its context limits, because a large file can take any time.
func (c *Client) stream(request *http.Request) (*http.Response, error) {
	request.Header.Set("Authorization", "Bearer "+c.token)
	unlimited := *c.HTTP
	unlimited.Timeout = 0

	response, err := unlimited.Do(request)
	if err != nil {
		return nil, transportError{err}
	}
	return response, nil
}

// File describes a file that the node's party owns or was sent.
func (c *Client) File(ctx context.Context, id string) (*File, error) {
	f := new(File)
	if err := c.call(ctx, http.MethodGet, filePath(id), nil, f); err != nil {
		return nil, err
	}
	return f, nil
}

// Files returns a page of the party's files. after is empty, or the Next of the previous page.
func (c *Client) Files(ctx context.Context, after string) (*FilePage, error) {
	return c.filePage(ctx, url.Values{"after": {after}})
}

// PrivateRecords is like [Client.Files], for the documents of private records.
func (c *Client) PrivateRecords(ctx context.Context, after string) (*FilePage, error) {
	return c.filePage(ctx, url.Values{"after": {after}, "records": {"true"}})
}

func (c *Client) filePage(ctx context.Context, query url.Values) (*FilePage, error) {
	page := new(FilePage)
	if err := c.call(ctx, http.MethodGet, "/files?"+query.Encode(), nil, page); err != nil {
		return nil, err
	}
	return page, nil
}

// FileReceipt returns the verified receipt of a confirmed file. Use [VerifyFile] to compare content.
func (c *Client) FileReceipt(ctx context.Context, id string) (*Receipt, error) {
	r := new(Receipt)
	if err := c.call(ctx, http.MethodGet, filePath(id)+"/receipt", nil, r); err != nil {
		return nil, err
	}
	v, err := verify(r, c.network)
	if err != nil {
		return nil, err
	}
	add := notary.Of(v.signed)
	if r.File == "" || !add.HasObject() || !strings.HasPrefix(add.FileID().String(), strings.ToLower(id)) {
		return nil, fmt.Errorf("the node sent a receipt of %s, which does not add the file %s", v.entry.Ref, id)
	}
	return r, nil
}

// EraseFile erases a file from the node. If the node's party owns it, the recipients are asked to erase
// it too.
func (c *Client) EraseFile(ctx context.Context, id string) (*FileErasure, error) {
	erasure := new(FileErasure)
	if err := c.call(ctx, http.MethodDelete, filePath(id), nil, erasure); err != nil {
		return nil, err
	}
	return erasure, nil
}

// EraseKey is like [Client.EraseFile], for all private records of a key that the node has not erased yet.
func (c *Client) EraseKey(ctx context.Context, kind, key string) (erased []FileErasure, err error) {
	var response struct{ Rows []FileErasure }
	err = c.call(ctx, http.MethodDelete, "/files?"+url.Values{"kind": {kind}, "key": {key}}.Encode(), nil, &response)
	return response.Rows, err
}

// Sharing names files or private records, and their further recipients.
type Sharing struct {
	IDs []string `json:"ids,omitempty"` // of files or private records
	// Kind and Key select all private records of a key, instead of IDs.
	Kind string `json:"kind,omitempty"`
	Key  string `json:"key,omitempty"`
	// To has the [Entry.Party] of parties, "all", or admitted observers. An observer can be given by its name only if
	// this party has admitted it, and otherwise by its peer ID.
	To []string `json:"to"`
}

// Share lets more recipients fetch files or documents from this node. That cannot be taken back, and every reader
// of the ledger sees it.
func (c *Client) Share(ctx context.Context, s Sharing) ([]File, error) {
	var page FilePage
	err := c.call(ctx, http.MethodPost, "/files/share", s, &page)
	return page.Rows, err
}

// KeepFile declines to erase a file, and tells the other parties. The reason stays in the node's journal.
func (c *Client) KeepFile(ctx context.Context, id, reason string) (*File, error) {
	f := new(File)
	if err := c.call(ctx, http.MethodPost, filePath(id)+"/keep", map[string]string{"reason": reason}, f); err != nil {
		return nil, err
	}
	return f, nil
}

func filePath(id string) string { return "/files/" + url.PathEscape(id) }
