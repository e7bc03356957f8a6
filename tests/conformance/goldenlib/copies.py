"""Random histories: streams that take their messages from another, as its mirror or from it as a source."""

from .moves import SUBJECTS, call


class Copies:
    def copy(self):
        """Makes one that is not there, or asks again for one that is. Now and then one is deleted."""
        name = self.r.choice("MT")
        if name in self.copies and self.chance(0.3):
            self.copies.remove(name)
            return [call("api", "STREAM.DELETE." + name)]
        self.copies.add(name)
        origin = {"name": "S", **self.some({"opt_start_seq": [1, 3, 20]}, 0.3)}
        origin.update(
            self.r.choice(
                (
                    {},
                    {},
                    {"filter_subject": "s.a"},
                    {"subject_transforms": [{"src": "s.b", "dest": "u.b"}]},
                    {"subject_transforms": [{"src": "s.a", "dest": "u.1"}, {"src": "s.c", "dest": "u.2"}]},
                )
            )
        )
        limits = self.some({"max_msgs": [3, 5], "max_msgs_per_subject": [1, 2], "storage": "memory"}, 0.2)
        config = {"mirror": origin} if name == "M" else {"sources": [origin], "subjects": ["t.*"]}
        return [call("stream", name, **config, **limits)]

    def read_copy(self):
        """Looks at one when it has had the time to take what is new."""
        name = self.r.choice(sorted(self.copies) or "M")
        return [
            call("sleep", 1500),
            self.r.choice(
                (
                    call("info", name, {"subjects_filter": ">"}),
                    call("info", name, {"deleted_details": True}),
                    call("api", "STREAM.MSG.GET." + name, {"seq": self.r.randint(1, 12)}),
                    call("api", "STREAM.MSG.GET." + name, {"last_by_subj": self.r.choice(SUBJECTS)}),
                )
            ),
        ]

    def publish_copy(self):
        """A stream with sources takes messages of its own, too; a mirror does not."""
        return [call("req", "t." + self.r.choice("ab"), self.payload())]
