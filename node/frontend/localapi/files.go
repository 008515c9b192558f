package localapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
)

// The routes that stream a file's content. The other operations on files are RPCs.
const (
	uploadPath   = "/v1/files/upload"
	importPath   = "/v1/files/import"
	downloadPath = "/v1/files/download"
)

func (s *Server) uploadFile(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	size, err := strconv.ParseInt(query.Get("size"), 10, 64)
	if err != nil {
		return &requestError{fmt.Errorf("size: %w", err)}
	}
	return s.receiveFile(w, r, func(ctx context.Context, content io.Reader) (*client.File, error) {
		upload := files.Upload{
			Name:       query.Get("name"),
			To:         query["to"],
			Salt:       query.Get("salt"),
			Size:       size,
			Content:    content,
			AllowEmpty: query.Has("allow-empty"),
		}
		return fileops.AddFile.Run(ctx, s.caller(r), s.o.Files, upload)
	})
}

func (s *Server) importFile(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	return s.receiveFile(w, r, func(ctx context.Context, content io.Reader) (*client.File, error) {
		saved := files.Copy{Ref: files.Ref{ID: query.Get("id")}, Header: query.Get("header"), Content: content}
		return fileops.ImportFile.Run(ctx, s.caller(r), s.o.Files, saved)
	})
}

// receiveFile passes a request's body to store, and sends the result.
func (s *Server) receiveFile(w http.ResponseWriter, r *http.Request, store func(context.Context, io.Reader) (*client.File, error)) error {
	out, end, err := s.stream(w, r)
	if err != nil {
		return err
	}
	defer end()
	defer context.AfterFunc(out.ctx, func() { _ = out.rc.SetReadDeadline(time.Now()) })() // a stalled pipe must not delay a stop

	f, err := store(out.ctx, out.body)
	return errors.Join(err, out.send(responseLine[client.File]{Item: f, End: true, Error: carry(err)}))
}

func (s *Server) downloadFile(w http.ResponseWriter, r *http.Request) error {
	// The command may write to a slow pipe. A shutdown still ends the response.
	if err := http.NewResponseController(w).SetWriteDeadline(time.Time{}); err != nil {
		return err
	}
	download, err := fileops.OpenFile.Run(r.Context(), s.caller(r), s.o.Files, files.Ref{ID: r.URL.Query().Get("id")})
	if download != nil {
		defer func() { _ = download.Close() }()
	}
	if err != nil {
		return err
	}

	w.Header().Set("Content-Length", strconv.FormatInt(download.Size(), 10))
	_, err = io.Copy(w, download)
	return err
}

// UploadFile streams a file to the node.
func (c *Client) UploadFile(ctx context.Context, u files.Upload) (*client.File, error) {
	query := url.Values{"name": {u.Name}, "to": u.To, "salt": {u.Salt}, "size": {strconv.FormatInt(u.Size, 10)}}
	if u.AllowEmpty {
		query.Set("allow-empty", "")
	}
	return c.sendFile(ctx, uploadPath, query, u.Content)
}

// ImportFile streams a saved copy to the node.
func (c *Client) ImportFile(ctx context.Context, saved files.Copy) (*client.File, error) {
	return c.sendFile(ctx, importPath, url.Values{"id": {saved.ID}, "header": {saved.Header}}, saved.Content)
}

func (c *Client) sendFile(ctx context.Context, path string, query url.Values, content io.Reader) (*client.File, error) {
	answer, err := c.send(ctx, http.MethodPost, path+"?"+query.Encode(), io.NopCloser(content))
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()

	var line responseLine[client.File]
	if err := json.NewDecoder(answer.Body).Decode(&line); err != nil {
		return nil, errors.Join(context.Cause(ctx), fmt.Errorf("%w: %w", problem.ErrConnectionLost, err))
	}
	return line.Item, line.Error.error()
}

// DownloadFile returns a file's content and its size. The caller must close the content.
func (c *Client) DownloadFile(ctx context.Context, id string) (content io.ReadCloser, size int64, err error) {
	answer, err := c.send(ctx, http.MethodGet, downloadPath+"?id="+url.QueryEscape(id), nil)
	if err != nil {
		return nil, 0, err
	}
	return answer.Body, answer.ContentLength, nil
}
