// A producer or a consumer with rocketmq-client-go. Its argument is "send" or "consume".
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	"github.com/apache/rocketmq-client-go/v2/rlog"
)

func send(servers []string) error {
	shop, err := rocketmq.NewProducer(producer.WithNameServer(servers), producer.WithGroupName("shop"))
	if err == nil {
		err = shop.Start()
	}
	for order := 1; err == nil; order++ {
		message := primitive.NewMessage("orders", []byte(fmt.Sprint(order))).WithTag("paid")
		result, failure := shop.SendSync(context.Background(), message)
		if failure == nil && result.Status == primitive.SendOK {
			fmt.Println("accepted", order)
		}
		time.Sleep(250 * time.Millisecond)
	}
	return err
}

func bill(_ context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
	for _, message := range messages {
		fmt.Println("billed", string(message.Body))
	}
	return consumer.ConsumeSuccess, nil
}

func consume(servers []string) error {
	instance := "DEFAULT"
	if len(os.Args) > 2 {
		instance = os.Args[2]
	}
	billing, err := rocketmq.NewPushConsumer(consumer.WithNameServer(servers), consumer.WithGroupName("billing"),
		consumer.WithConsumeFromWhere(consumer.ConsumeFromFirstOffset), consumer.WithInstance(instance))
	if err == nil {
		err = billing.Subscribe("orders", consumer.MessageSelector{Type: consumer.TAG, Expression: "paid"}, bill)
	}
	if err == nil {
		err = billing.Start()
	}
	if err != nil {
		return err
	}
	fmt.Println("listening")
	select {}
}

func main() {
	rlog.SetLogLevel("error")
	action := map[string]func([]string) error{"send": send, "consume": consume}[os.Args[1]]
	log.Fatal(action([]string{os.Getenv("NAMESRV_ADDR")}))
}
