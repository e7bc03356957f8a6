//! The lowest-level call: a request to the JetStream API, for a setting that a client's own calls lack.

use super::{Call, Cells};

pub(crate) static CALLS: &[&Call] = &[&REQUEST];

pub(crate) static REQUEST: Call = Call {
    title: "Call the JetStream API",
    opens: None,
    success_message: "The server has accepted the configuration.",
    cells: Cells {
        python: "request = $json\n\
                 reply = await nc.request($subject, json.dumps(request).encode(), timeout=5)\n\
                 if \"error\" in json.loads(reply.data):\n\
                 \traise RuntimeError(reply.data)",
        go: "request, err := json.Marshal($json)?\n\
             reply, err := nc.Request($subject, request, 5*time.Second)?\n\
             var answer map[string]any\n\
             err = json.Unmarshal(reply.Data, &answer)?\n\
             if answer[\"error\"] != nil {\n\
             \treturn errors.New(string(reply.Data))\n\
             }",
        javascript: "const request = $json;\n\
                     const reply = await nc.request($subject, JSON.stringify(request), { timeout: 5000 });\n\
                     if (reply.json().error) {\n\
                     \tthrow new Error(reply.string());\n\
                     }",
        rust: "let request = json!($json);\n\
               let reply = client.request($subject, request.to_string().into()).await?;\n\
               let answer: Value = serde_json::from_slice(&reply.payload)?;\n\
               if let Some(error) = answer.get(\"error\") {\n\
               \treturn Err(error.to_string().into());\n\
               }",
        cli: "nats request $subject $json",
    },
};
