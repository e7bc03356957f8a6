# Flower delivery in three regions, with filters and apps, for the console of the playground "Empty cluster".
region add eu-west --link leaf --to us-east --latency 45ms -f
sleep 15
region add ap-south --link leaf --to us-east --latency 110ms -f
sleep 15
nats stream add ORDERS_US --subjects 'order.us.>' --replicas 3 --defaults
cli-eu-west> nats stream add ORDERS_EU --subjects 'order.eu.>' --replicas 3 --defaults
cli-ap-south> nats stream add ORDERS_AP --subjects 'order.ap.>' --replicas 1 --defaults
nats stream add LEDGER --replicas 3 --defaults --source ORDERS_US --source '{"name":"ORDERS_EU","external":{"api":"$JS.eu-west.API"}}' --source '{"name":"ORDERS_AP","external":{"api":"$JS.ap-south.API"}}'
cli-eu-west> nats stream add LEDGER_DR --replicas 3 --defaults --mirror '{"name":"LEDGER","external":{"api":"$JS.us-east.API"}}'
cli-ap-south> nats stream add GROWERS --replicas 3 --defaults --source '{"name":"ORDERS_EU","filter_subject":"order.eu.bulk","external":{"api":"$JS.eu-west.API"}}'
cli-eu-west> nats stream add BOUQUETS --retention work --replicas 3 --defaults --source '{"name":"ORDERS_EU","filter_subject":"order.eu.retail"}'
nats stream add PAYMENTS --subjects 'pay.>' --replicas 3 --defaults
cli-ap-south> nats stream add PAYMENTS_DR --defaults --mirror '{"name":"PAYMENTS","external":{"api":"$JS.us-east.API"}}'
cli-eu-west> nats stream add VAN_TEMP --subjects 'van.>' --storage memory --max-age 1h --defaults
nats stream add COLD_AUDIT --defaults --source '{"name":"VAN_TEMP","external":{"api":"$JS.eu-west.API"}}'
nats kv add PRICES --history 5 --replicas 3
cli-eu-west> nats kv add PRICES_EU --mirror PRICES --mirror-domain us-east
nats kv put PRICES tulip 12
nats consumer add LEDGER invoicing --pull --defaults
cli-eu-west> nats consumer add BOUQUETS florists --pull --wait 10s --max-deliver 3 --defaults
cli-ap-south> nats consumer add GROWERS harvest --pull --defaults
app add publisher shop-eu --cluster eu-west --set subject=order.eu.retail --set running=no
app add publisher shop-ap --cluster ap-south --set subject=order.ap.retail --set running=no
app add publisher van --cluster eu-west --set subject=van.7.temp --set running=no
app add worker florist --cluster eu-west --set stream=BOUQUETS --set consumer=florists --set running=no
app add worker invoicer --cluster us-east --set stream=LEDGER --set consumer=invoicing --set running=no
nats pub -J order.us.retail roses
nats pub -J order.eu.retail tulips
nats pub -J pay.card 12
