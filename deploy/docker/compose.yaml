# Three nodes on one machine. The folder "config" and the file "rollcall.env" are those of
# "rollcall init".
name: rollcall

x-node: &node
  image: rollcall:0.9.0
  # You build this image; one of the same name in a public registry is not from this project.
  pull_policy: never
  command: [server, --config, /etc/rollcall/rollcall.yaml]
  env_file: rollcall.env
  environment:
    ROLLCALL_JOIN: node1:7070,node2:7070,node3:7070
  restart: unless-stopped
  # More than stopDelay and 10 s.
  stop_grace_period: 30s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  ulimits:
    nofile: 131072
  healthcheck:
    # The request carries no secret, so it does not verify the certificate.
    test:
      - CMD
      - node
      - --eval
      - "https.get('https://127.0.0.1:7070/readyz?rollout=1', { rejectUnauthorized: false }, (r) => process.exit(r.statusCode === 200 ? 0 : 1))"
    interval: 10s
    timeout: 5s
    start_period: 2m

# The second port of a node is for nacosGrpc. Keep it 1000 above the first.
services:
  node1:
    <<: *node
    hostname: node1
    ports: ['127.0.0.1:8001:7070', '127.0.0.1:9001:8070']
    volumes:
      ['./config:/etc/rollcall:ro', 'data1:/var/lib/rollcall', 'backups1:/var/backups/rollcall']
  node2:
    <<: *node
    hostname: node2
    ports: ['127.0.0.1:8002:7070', '127.0.0.1:9002:8070']
    volumes:
      ['./config:/etc/rollcall:ro', 'data2:/var/lib/rollcall', 'backups2:/var/backups/rollcall']
  node3:
    <<: *node
    hostname: node3
    ports: ['127.0.0.1:8003:7070', '127.0.0.1:9003:8070']
    volumes:
      ['./config:/etc/rollcall:ro', 'data3:/var/lib/rollcall', 'backups3:/var/backups/rollcall']

volumes:
  data1:
  backups1:
  data2:
  backups2:
  data3:
  backups3:
