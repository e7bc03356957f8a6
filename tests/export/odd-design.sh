# A design for the playground "Empty cluster", with every kind of link, awkward names and rare settings.
region add eu-west --link gateway --servers 1 -f
region add edge --link leaf --to eu-west --servers 1 -f
region add shop --link leaf --to us-east -f
region deny shop us-east 'local.>,$PRICE.*,say."hi"\x'
nats stream add orders --subjects 'orders.>' --storage memory --max-age 1m --max-bytes 1MB --discard new --replicas 3 --metadata 'owner=' --description 'it'\''s "{{Count}}" $(date) `x`' --defaults
nats stream add ORDERS --source orders --compression s2 --dupe-window 10s --max-msgs-per-subject 7 --defaults
nats stream add --subjects odd --allow-msg-ttl --no-allow-direct --first-sequence 100 --defaults -- '-$(é);"{{x}}'\'
nats consumer add orders push --target push.orders --deliver-group all --ack all --heartbeat 5s --flow-control --filter orders.a --filter orders.b --defaults
nats consumer add orders '$(id)' --pull --deliver new --max-deliver 5 --backoff linear --backoff-steps 3 --max-pending 1 --defaults
nats stream add ARCHIVE --subjects archive --defaults
nats stream seal ARCHIVE -f
cli-eu-west> nats stream add EU --subjects 'eu.>' --transform-source 'eu.>' --transform-destination 'all.eu.>' --republish-source '>' --republish-destination 'seen.>' --defaults
cli-edge> nats stream add EU --mirror '{"name":"EU","domain":"us-east"}' --defaults
cli-shop> nats stream add LOCAL --subjects 'local.>' --retention interest --replicas 3 --defaults
cli-shop> nats consumer add LOCAL till --pull --defaults
cli-shop> nats kv add stock --history 3 --ttl 1h --marker-ttl 1m --replicas 3
nats kv add stock --mirror stock --mirror-domain shop
