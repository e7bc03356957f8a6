"""The streams of real servers or of the simulation, in a form that has only what both must agree on."""

import base64
import json
import re
from collections.abc import Callable
from typing import Any

Json = dict[str, Any]
Api = Callable[[str, Json | None], Json]

# Messages with a shorter `max_age` can expire while a busy machine is still reading them. In nanoseconds.
SHORT_AGE = 60 * 10**9
# The libraries give their own consumers at most this inactive threshold. In nanoseconds.
TEMPORARY = 5 * 60 * 10**9
UPLOAD_ID = re.compile(r"^(\$O\.[^.]+\.C)\..*")


def read_streams(api: Api, region: str) -> list[Json]:
    """Returns the streams that a region's API lists, as `tests/cli/state.rs` writes those of a world."""
    streams = []
    for name in api("STREAM.NAMES", None).get("streams") or []:
        info = api(f"STREAM.INFO.{name}", None)
        # A listed stream or consumer may not be ready yet, or be gone. The caller then asks again.
        if "error" in info:
            continue
        messages: list[Json] = []
        while len(messages) < info["state"]["messages"]:
            after = messages[-1]["seq"] if messages else 0
            found = api(f"STREAM.MSG.GET.{name}", {"seq": after + 1, "next_by_subj": ">"}).get("message")
            if not found:
                break
            lines = base64.b64decode(found.get("hdrs", "")).decode().split("\r\n")[1:]
            headers = [[part.strip() for part in line.split(":", 1)] for line in lines if line]
            messages.append({**found, "headers": headers, "data": found.get("data", "")})
        listed = api(f"CONSUMER.NAMES.{name}", None).get("consumers") or []
        infos = [api(f"CONSUMER.INFO.{name}.{consumer}", None) for consumer in listed]
        consumers = [consumer for consumer in infos if "error" not in consumer]
        streams.append(
            {"region": region, "config": info["config"], "consumers": consumers, "messages": messages}
        )
    return streams


def comparable(streams: list[Json], home_of: Callable[[str], str]) -> Json:
    """Returns configurations, consumers and messages by stream. `home_of` names a region's JetStream."""
    state = {}
    for stream in streams:
        config = stream["config"]
        entry: Json = {"config": without_defaults(config), "consumers": {}}
        for info in stream["consumers"]:
            entry["consumers"].update(comparable_consumer(info))
        if not 0 < config["max_age"] < SHORT_AGE:
            messages = [comparable_message(message) for message in stream["messages"]]
            if config.get("sources"):
                # The order among several sources is chance.
                messages = sorted(({**message, "seq": 0} for message in messages), key=json.dumps)
            entry["messages"] = dict(enumerate(messages))
        state[f"{home_of(stream['region'])}/{config['name']}"] = entry
    return state


def comparable_consumer(info: Json) -> Json:
    config = info["config"]
    is_durable = bool(config.get("durable_name"))
    if config.get("sourcing") or not is_durable and config.get("inactive_threshold", 0) <= TEMPORARY:
        return {}
    config = without_defaults(config)
    # The two clocks differ, and for "not paused" the real CLI sends Go's zero time.
    config.pop("pause_until", None)
    progress = {
        "paused": info.get("paused", False),
        "delivered": info["delivered"]["stream_seq"],
        "pending": info["num_pending"],
        "ack_pending": info["num_ack_pending"],
    }
    return {info["name"]: {"config": config, **progress}}


def comparable_message(message: Json) -> Json:
    data: Any = base64.b64decode(message["data"])
    if re.match(r"\$O\.[^.]+\.M\.", message["subject"]):
        data = {key: value for key, value in json.loads(data).items() if key not in ("nuid", "mtime")}
    else:
        data = data.decode(errors="replace")
    # That header goes on with sequences and a hash of the origin's domain.
    headers = [
        f"{name}: {value.split(' ')[0] if name == 'Nats-Stream-Source' else value}"
        for name, value in message["headers"]
    ]
    subject = UPLOAD_ID.sub(r"\1", message["subject"])
    return {"seq": message["seq"], "subject": subject, "headers": sorted(headers), "data": data}


def without_defaults(value: Any) -> Any:
    """Drops what is empty, as Go's `omitempty` does."""
    if isinstance(value, list):
        return [without_defaults(item) for item in value]
    if isinstance(value, dict):
        fields = {key: without_defaults(item) for key, item in value.items()}
        return {key: item for key, item in fields.items() if item}
    return value


def differences(ours: Any, real: Any, path: str = "") -> list[str]:
    """Returns a line for each value that differs."""
    if isinstance(ours, dict) and isinstance(real, dict):
        keys = dict.fromkeys([*ours, *real])
        return [line for key in keys for line in differences(ours.get(key), real.get(key), f"{path} {key}")]
    return [] if ours == real else [f"{path.strip()}: console {ours!r:.200}, real {real!r:.200}"]
