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
	downloadPath = "/v1/files/download"
)

func (s *Server) uploadFile(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	size, err := strconv.ParseInt(query.Get("size"), 10, 64)
	if err != nil {
		return &requestError{fmt.Errorf("size: %w", err)}
	}
	out, end, err := s.stream(w, r)
	if err != nil {
		return err
	}
	defer end()
	defer context.AfterFunc(out.ctx, func() { _ = out.rc.SetReadDeadline(time.Now()) })() // a stalled pipe must not delay a stop

	upload := files.Upload{Name: query.Get("name"), To: query["to"], Salt: query.Get("salt"), Size: size, Content: out.body}
	f, err := fileops.AddFile.Run(out.ctx, s.caller(r), s.o.Files, upload)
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
	answer, err := c.send(ctx, http.MethodPost, uploadPath+"?"+query.Encode(), io.NopCloser(u.Content))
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
