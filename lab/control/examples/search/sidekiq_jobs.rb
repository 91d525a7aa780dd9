# redislab explore sentinel --speed 10 -- ruby sidekiq_jobs.rb
#
# Enqueues each job once, and Sidekiq runs one twice (sidekiq/sidekiq#3303): redis-rb repeats a push whose reply is
# late or lost. A job also returns if Redis loses the pop. With --fixed, the job is idempotent, which covers both.
require "net/http"
require "sidekiq"
require "sidekiq/manager"

SPEED = Float(ENV.fetch("REDISLAB_SPEED"))
FIXED = ARGV.include?("--fixed")

# Sends a command to the lab. A broken check is not an error here: the lab remembers it.
def lab(command)
  url = URI(ENV.fetch("REDISLAB_URL"))
  response = Net::HTTP.start(url.host, url.port, nil, read_timeout: nil) { |http| http.post(url.path, command) }
  reply = JSON.parse(response.body)
  abort reply["error"] unless reply["ok"] || reply["code"] == "check-failed"
end

class Charge
  include Sidekiq::Worker

  # Stands for a unique index in a database. A marker in Redis could be lost together with the pop.
  CHARGED = Set.new
  MUTEX = Mutex.new

  def perform(order, after_faults)
    first_time = MUTEX.synchronize { CHARGED.add?(order) }
    lab("ran charge-#{order}") if first_time || !FIXED
    $recovered = true if after_faults
  end
end

def enqueue(order, after_faults:)
  Charge.perform_async(order, after_faults)
rescue Redis::BaseError, SystemCallError, Timeout::Error => error
  warn "order #{order}: #{error.message}" # fine: the customer sees that the order has failed
ensure
  sleep 0.5 / SPEED
end

sentinels = ENV.fetch("REDIS_SENTINELS").split(",").map do |address|
  host, port = address.split(":")
  { host: host, port: port.to_i }
end
Redis.silence_deprecations = true
Sidekiq.logger.level = :error
# The timeout is redis-rb's default, on the lab's clock.
options = { url: "redis://#{ENV.fetch("REDIS_MASTER_NAME")}", sentinels: sentinels, timeout: 5 / SPEED }
Sidekiq.redis = options
Sidekiq::Manager.new(concurrency: 1, fetch: Sidekiq::BasicFetch.new(queues: ["default"])).start

order = 0
finish = Time.now + 12 / SPEED
enqueue(order += 1, after_faults: false) while Time.now < finish

lab("recovers jobs 10s")
Sidekiq.redis = options # new connections, since the old ones may lead to a former master
# The queue keeps its order, so any duplicates run before a new job does.
enqueue(order += 1, after_faults: true) until $recovered
lab("works jobs")
