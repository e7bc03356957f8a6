package jetstream

import (
	"context"
	"io"
	"time"

	"github.com/nats-io/nats.go"
)

type (
	KeyValueOp       uint8
	KVCreateOpt      interface{}
	KVDeleteOpt      interface{}
	WatchOpt         interface{}
	GetObjectOpt     func() error
	ListObjectsOpt   func() error
	GetObjectInfoOpt func() error

	KeyValue interface {
		Get(ctx context.Context, key string) (KeyValueEntry, error)
		GetRevision(ctx context.Context, key string, revision uint64) (KeyValueEntry, error)
		Put(ctx context.Context, key string, value []byte) (uint64, error)
		Create(ctx context.Context, key string, value []byte, opts ...KVCreateOpt) (uint64, error)
		Update(ctx context.Context, key string, value []byte, revision uint64) (uint64, error)
		Delete(ctx context.Context, key string, opts ...KVDeleteOpt) error
		Purge(ctx context.Context, key string, opts ...KVDeleteOpt) error
		Watch(ctx context.Context, keys string, opts ...WatchOpt) (KeyWatcher, error)
		ListKeys(ctx context.Context, opts ...WatchOpt) (KeyLister, error)
		ListKeysFiltered(ctx context.Context, filters ...string) (KeyLister, error)
		History(ctx context.Context, key string, opts ...WatchOpt) ([]KeyValueEntry, error)
	}

	KeyValueEntry interface {
		Key() string
		Value() []byte
		Revision() uint64
		Operation() KeyValueOp
	}

	KeyWatcher interface {
		Updates() <-chan KeyValueEntry
		Stop() error
	}

	KeyLister interface {
		Keys() <-chan string
	}

	ObjectStore interface {
		Put(ctx context.Context, obj ObjectMeta, reader io.Reader) (*ObjectInfo, error)
		PutFile(ctx context.Context, file string) (*ObjectInfo, error)
		GetBytes(ctx context.Context, name string, opts ...GetObjectOpt) ([]byte, error)
		GetInfo(ctx context.Context, name string, opts ...GetObjectInfoOpt) (*ObjectInfo, error)
		Delete(ctx context.Context, name string) error
		List(ctx context.Context, opts ...ListObjectsOpt) ([]*ObjectInfo, error)
		Watch(ctx context.Context, opts ...WatchOpt) (ObjectWatcher, error)
		Seal(ctx context.Context) error
	}

	ObjectWatcher interface {
		Updates() <-chan *ObjectInfo
		Stop() error
	}

	ObjectInfo struct {
		ObjectMeta
		Size    uint64
		Chunks  uint32
		Digest  string
		Deleted bool
	}

	ObjectMeta struct {
		Name        string
		Description string
		Headers     nats.Header
		Metadata    map[string]string
		Opts        *ObjectMetaOptions
	}

	ObjectMetaOptions struct {
		ChunkSize uint32
	}
)

func KeyTTL(ttl time.Duration) KVCreateOpt        { return nil }
func PurgeTTL(ttl time.Duration) KVDeleteOpt      { return nil }
func IncludeHistory() WatchOpt                    { return nil }
func UpdatesOnly() WatchOpt                       { return nil }
func IgnoreDeletes() WatchOpt                     { return nil }
func ResumeFromRevision(revision uint64) WatchOpt { return nil }
