# A shop in five regions, with apps, for the console of the playground "Empty cluster".
region add us-west --servers 1 --link leaf --to us-east --latency 30ms -f
sleep 15
region add eu-west --link leaf --to us-east --latency 45ms -f
sleep 15
region add ap-south --servers 1 --link leaf --to us-east --latency 110ms -f
sleep 15
region add sa-east --servers 1 --link leaf --to us-east --latency 60ms -f
sleep 15
cli-us-west> nats stream add ORDERS_US --subjects 'orders.us.>' --defaults
cli-eu-west> nats stream add ORDERS_EU --subjects 'orders.eu.>' --replicas 3 --defaults
nats stream add ORDERS_ALL --source '{"name":"ORDERS_US","domain":"us-west"}' --source '{"name":"ORDERS_EU","domain":"eu-west"}' --replicas 3 --defaults
cli-ap-south> nats stream add ORDERS_DR --mirror '{"name":"ORDERS_ALL","domain":"us-east"}' --defaults
cli-sa-east> nats stream add RETURNS --source '{"name":"ORDERS_EU","domain":"eu-west","filter_subject":"orders.eu.return"}' --defaults
nats consumer add ORDERS_ALL billing --pull --wait 30s --defaults
cli-eu-west> nats consumer add ORDERS_EU shipping --pull --wait 30s --defaults
nats kv add config --history 5 --replicas 3
cli-us-west> nats kv add config --mirror config --mirror-domain us-east
cli-eu-west> nats kv add config --mirror config --mirror-domain us-east
cli-ap-south> nats kv add config --mirror config --mirror-domain us-east
cli-sa-east> nats kv add config --mirror config --mirror-domain us-east
cli-sa-east> nats stream add JOBS --subjects 'jobs.>' --retention work --defaults
cli-sa-east> nats consumer add JOBS render --pull --wait 30s --defaults
app add publisher shop --cluster eu-west --set subject=orders.eu.new --set running=no
nats kv put config mode on
cli-us-west> nats pub -J orders.us.new tea
cli-eu-west> nats pub -J orders.eu.new coffee
cli-eu-west> nats pub -J orders.eu.return cup
cli-sa-east> nats pub -J jobs.pdf invoice
cli-eu-west> nats consumer next ORDERS_EU shipping --no-ack
