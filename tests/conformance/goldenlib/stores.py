"""Random histories: what clients do to buckets and object stores."""

from .dsl import sec
from .moves import SUBJECTS, call


class Stores:
    # -- buckets -------------------------------------------------------------------
    def bucket_theme(self):
        r = self.r
        self.config = {
            "storage": r.choice(("file", "memory")),
            "max_msgs_per_subject": r.choice((1, 2, 5)),
            "discard": "new",
            "allow_rollup_hdrs": True,
            "deny_delete": True,
            "allow_direct": True,
            "max_consumers": -1,
        }
        self.config.update(
            self.some(
                {
                    "allow_msg_ttl": True,
                    "max_bytes": [300],
                    "max_msg_size": [20],
                    "republish": {"src": ">", "dest": "r.>"},
                },
                0.2,
            )
        )
        if self.config.get("allow_msg_ttl"):
            self.config["subject_delete_marker_ttl"] = 60 * sec
        if self.three:
            self.config["num_replicas"] = r.choice((1, 3))
        self.moves.append([call("stream", "S", ["s.*"], **self.config)])
        self.quick = [(self.put, 20), (self.read_key, 8), (self.remove_key, 5)]
        return self.quick + [
            (self.direct, 4),
            (self.watch, 5),
            (self.info, 2),
            (self.purge, 1),
            (self.consumer_info, 1),
        ]

    def put(self):
        h = self.some({"Nats-Expected-Last-Subject-Sequence": [str(n) for n in (0, 0, 0, 1, 2, 3, 5)]}, 0.4)
        h.update(self.some({"Nats-TTL": ["60s"]}, 0.1))
        return [call("req", self.r.choice(SUBJECTS), self.payload(), headers=h or None)]

    def read_key(self):
        return [call("settle"), call("req", "$JS.API.DIRECT.GET.S." + self.r.choice(SUBJECTS))]

    def remove_key(self):
        h = self.r.choice(({"KV-Operation": "DEL"}, {"KV-Operation": "PURGE", "Nats-Rollup": "sub"}))
        self.removed |= "Nats-Rollup" in h
        h = dict(
            h, **self.some({"Nats-TTL": ["60s"], "Nats-Expected-Last-Subject-Sequence": ["1", "4"]}, 0.1)
        )
        return [call("req", self.r.choice(SUBJECTS), headers=h)]

    def watch(self):
        """What a client's watch or list of keys does: a consumer in memory that needs no acks."""
        config = self.some({"headers_only": True}, 0.4)
        config["deliver_policy"] = self.r.choice(("last_per_subject", "all", "new"))
        return [
            call("api", "CONSUMER.DELETE.S.P"),
            call(
                "consumer",
                "S",
                "P",
                ack_policy="none",
                max_deliver=1,
                mem_storage=True,
                num_replicas=1,
                durable=False,
                inactive_threshold=600 * sec,
                deliver_subject="in.P",
                filter_subject=self.r.choice(("s.*", "s.a")),
                **config,
            ),
            self.take("P"),
        ]

    # -- object stores ---------------------------------------------------------------
    def object_theme(self):
        self.config = {
            "storage": self.r.choice(("file", "memory")),
            "discard": "new",
            "allow_rollup_hdrs": True,
            "allow_direct": True,
            **self.some({"max_bytes": [600]}, 0.3),
        }
        if self.three:
            self.config["num_replicas"] = self.r.choice((1, 3))
        self.moves.append([call("stream", "S", ["s.C.*", "s.M.*"], **self.config)])
        self.uploads = []
        self.quick = [(self.upload, 6), (self.read_meta, 4)]
        return self.quick + [
            (self.download, 4),
            (self.remove_object, 3),
            (self.info, 2),
            (self.consumer_info, 1),
        ]

    def upload(self):
        """Chunks, then what there is to know of them, then the chunks of the one before are purged."""
        name = self.r.choice("ab")
        chunk = f"s.C.{len(self.uploads)}"
        old = [c for n, c in self.uploads if n == name][-1:]
        self.uploads.append((name, chunk))
        self.removed |= bool(old)
        out = [call("req", chunk, f"{n}" * 20) for n in range(self.r.randint(1, 4))]
        out.append(call("req", "s.M." + name, f'{{"name":"{name}"}}', headers={"Nats-Rollup": "sub"}))
        return out + [call("api", "STREAM.PURGE.S", {"filter": c}) for c in old]

    def read_meta(self):
        return [call("settle"), call("req", "$JS.API.DIRECT.GET.S.s.M." + self.r.choice("ab"))]

    def download(self):
        chunk = self.r.choice(self.uploads)[1] if self.uploads else "s.C.0"
        return [
            call("api", "CONSUMER.DELETE.S.P"),
            call(
                "consumer",
                "S",
                "P",
                ack_policy="none",
                max_deliver=1,
                mem_storage=True,
                num_replicas=1,
                durable=False,
                inactive_threshold=600 * sec,
                deliver_subject="in.P",
                filter_subject=chunk,
            ),
            self.take("P"),
        ]

    def remove_object(self):
        self.removed = True
        name = self.r.choice("ab")
        old = [c for n, c in self.uploads if n == name][-1:]
        out = [
            call("req", "s.M." + name, f'{{"name":"{name}","deleted":true}}', headers={"Nats-Rollup": "sub"})
        ]
        return out + [call("api", "STREAM.PURGE.S", {"filter": c}) for c in old]
