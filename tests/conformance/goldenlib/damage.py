"""Damages the files of a stopped nats-server."""

import glob
import os

CHECKSUM = 8  # the length of that at the end of each record


def corrupt_message(directory, stream):
    """Flips a bit in the payload of the message in the middle of a stream without replicas, as far as it is
    in one file."""
    pattern = os.path.join(directory, "**", "streams", stream, "msgs", "*.blk")
    (path,) = glob.glob(pattern, recursive=True)
    with open(path, "r+b") as file:
        data = file.read()
        ends = []
        at = 0
        while at < len(data):
            at += int.from_bytes(data[at : at + 4], "little") & 0x7FFFFFFF
            ends.append(at)
        place = ends[(len(ends) - 1) // 2] - CHECKSUM - 1
        file.seek(place)
        file.write(bytes([data[place] ^ 1]))
