# A shop in three regions with twelve streams, for the console of the playground "Empty cluster".
region add eu-west --link leaf --to us-east --latency 45ms -f
sleep 15
region add ap-south --link leaf --to us-east --latency 110ms -f
sleep 15
nats stream add ORDERS_US --subjects 'orders.us.>' --replicas 3 --defaults
cli-eu-west> nats stream add ORDERS_EU --subjects 'orders.eu.>' --replicas 3 --defaults
cli-ap-south> nats stream add ORDERS_AP --subjects 'orders.ap.>' --replicas 3 --defaults
nats stream add ORDERS_ALL --source ORDERS_US --source '{"name":"ORDERS_EU","domain":"eu-west"}' --source '{"name":"ORDERS_AP","domain":"ap-south"}' --replicas 3 --defaults
nats stream add PREMIUM --source '{"name":"ORDERS_ALL","filter_subject":"orders.*.premium"}' --replicas 3 --defaults
cli-eu-west> nats stream add ORDERS_DR --mirror '{"name":"ORDERS_ALL","domain":"us-east"}' --replicas 3 --defaults
nats consumer add ORDERS_ALL billing --pull --wait 30s --defaults
cli-eu-west> nats consumer add ORDERS_EU shipping --pull --wait 30s --defaults
nats stream add JOBS --subjects 'jobs.>' --retention work --replicas 3 --defaults
nats consumer add JOBS render --pull --wait 30s --defaults
nats kv add config --history 5 --replicas 3
cli-eu-west> nats kv add config --mirror config --mirror-domain us-east --replicas 3
cli-ap-south> nats kv add config --mirror config --mirror-domain us-east --replicas 3
nats object add pdfs --replicas 3
cli-ap-south> nats stream add OBJ_pdfs --mirror '{"name":"OBJ_pdfs","domain":"us-east"}' --replicas 3 --defaults
nats kv put config mode on
nats pub -J orders.us.new tea
cli-ap-south> nats pub -J orders.ap.premium silk
cli-eu-west> nats pub -J orders.eu.new coffee
