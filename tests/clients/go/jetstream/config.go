package jetstream

import "time"

type (
	RetentionPolicy  int
	DiscardPolicy    int
	StorageType      int
	DeliverPolicy    int
	AckPolicy        int
	StoreCompression uint8

	StreamConfig struct {
		Name                   string
		Description            string
		Subjects               []string
		Retention              RetentionPolicy
		MaxMsgs                int64
		MaxBytes               int64
		Discard                DiscardPolicy
		DiscardNewPerSubject   bool
		MaxAge                 time.Duration
		MaxMsgsPerSubject      int64
		MaxMsgSize             int32
		Storage                StorageType
		Replicas               int
		Duplicates             time.Duration
		Mirror                 *StreamSource
		Sources                []*StreamSource
		Compression            StoreCompression
		SubjectTransform       *SubjectTransformConfig
		AllowMsgTTL            bool
		SubjectDeleteMarkerTTL time.Duration
		MaxConsumers           int
		FirstSeq               uint64
		DenyDelete             bool
		DenyPurge              bool
		AllowRollup            bool
	}

	StreamSource struct {
		Name              string
		OptStartSeq       uint64
		FilterSubject     string
		SubjectTransforms []SubjectTransformConfig
		External          *ExternalStream
	}

	SubjectTransformConfig struct {
		Source      string
		Destination string
	}

	ExternalStream struct {
		APIPrefix string
	}

	ConsumerConfig struct {
		Durable        string
		Description    string
		DeliverPolicy  DeliverPolicy
		OptStartSeq    uint64
		AckPolicy      AckPolicy
		AckWait        time.Duration
		MaxDeliver     int
		BackOff        []time.Duration
		FilterSubject  string
		FilterSubjects []string
		MaxAckPending  int
		MaxWaiting     int
		HeadersOnly    bool

		InactiveThreshold time.Duration
		Replicas          int
		MemoryStorage     bool
		MaxRequestBatch   int
		MaxRequestExpires time.Duration
	}

	KeyValueConfig struct {
		Bucket         string
		Description    string
		MaxValueSize   int32
		History        uint8
		TTL            time.Duration
		MaxBytes       int64
		Storage        StorageType
		Replicas       int
		Mirror         *StreamSource
		Sources        []*StreamSource
		LimitMarkerTTL time.Duration
	}

	ObjectStoreConfig struct {
		Bucket      string
		Description string
		TTL         time.Duration
		MaxBytes    int64
		Storage     StorageType
		Replicas    int
	}
)

const (
	LimitsPolicy RetentionPolicy = iota
	InterestPolicy
	WorkQueuePolicy
)

const (
	DiscardOld DiscardPolicy = iota
	DiscardNew
)

const (
	FileStorage StorageType = iota
	MemoryStorage
)

const (
	NoCompression StoreCompression = iota
	S2Compression
)

const (
	DeliverAllPolicy DeliverPolicy = iota
	DeliverLastPolicy
	DeliverNewPolicy
	DeliverByStartSequencePolicy
	DeliverByStartTimePolicy
	DeliverLastPerSubjectPolicy
)

const (
	AckExplicitPolicy AckPolicy = iota
	AckAllPolicy
	AckNonePolicy
)
